package command

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/review"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/text"
)

// These are the values of --view.
const (
	viewChanges = "changes"
	viewText    = "text"
	viewFields  = "fields"
	viewServer  = "server"
)

// These values of -o print a document for reviewers.
const (
	outputMarkdown = "markdown"
	outputHTML     = "html"
)

// outputName is the value of -o that only lists the changed objects.
const outputName = "name"

// viewOptions configure how a plan is printed.
type viewOptions struct {
	output      cli.Output
	view        string
	context     int
	lineNumbers bool
	showIgnored bool
	showSecrets bool
	summary     bool
	explain     bool
	pager       string
	// table reduces all views except "changes" to the table of operations.
	table bool
	// destroys is set for commands that delete all objects.
	destroys bool
	// concludes is set if an unchanged plan gets a closing line below its table.
	concludes bool
	// heading has escaped lines for the top of the text. Other outputs get them as a note.
	heading []string
	// given reports whether a flag is on the command line.
	given func(flag string) bool
}

func (o *viewOptions) addFlags(cmd *cobra.Command) {
	f := flags.For(cmd)
	o.output.AddFlag(cmd, &report.Plan{})
	f.BoolVar(&o.showSecrets, "show-secrets", false,
		"Don't mask the values of Secrets, and of fields that were added by hand",
		flags.Output, flags.NotInPlan, flags.NotInUndo)
	o.addTextFlags(cmd)
}

// addTextFlags adds the flags for the text of a diff.
func (o *viewOptions) addTextFlags(cmd *cobra.Command) {
	f := flags.For(cmd)
	o.given = cmd.Flags().Changed
	f.StringVar(&o.view, "view", "",
		"Layout of the diff: changes (default on a terminal), text (lines of YAML, default elsewhere), fields (one line for each path), server (the whole live object against the server's dry run). $TAZUNA_VIEW sets the default",
		flags.Output, flags.NotInPlan, flags.NotInUndo)
	_ = cmd.Flags().SetAnnotation("view", hasAllViews, nil) // the flag exists
	f.IntVar(&o.context, "context-lines", 2,
		"Number of unchanged lines around a change, or -1 for all. With --view changes, the default is 1",
		flags.Output, flags.NotInPlan, flags.NotInUndo)
	f.BoolVar(&o.lineNumbers, "line-numbers", true, "Number the lines of a diff",
		flags.Output, flags.NotInPlan, flags.NotInUndo)
	f.BoolVar(&o.summary, "summary", false, "List the objects without their changes",
		flags.Output, flags.NotInPlan, flags.NotInUndo, flags.InShortHelp("diff"))
	f.BoolVar(&o.explain, "explain", false, "Explain why each difference is reported, and print all notes",
		flags.Output, flags.NotInPlan, flags.NotInUndo)
	f.BoolVar(&o.showIgnored, "show-ignored", false,
		"Also show differences that the server would undo, or that rules leave to the cluster",
		flags.Output, flags.NotInPlan, flags.NotInUndo)
	f.StringVar(&o.pager, "pager", "auto", "Paging: auto (use $TAZUNA_PAGER or $PAGER on a terminal), never",
		flags.Output, flags.NotInPlan, flags.NotInUndo)
}

func (o *viewOptions) validate() error {
	if err := checkView("--view", o.view); err != nil {
		return err
	}
	if o.summary && (o.output.Value == outputMarkdown || o.output.Value == outputHTML) {
		return fmt.Errorf("--summary can't be used with -o %s, which already collapses the objects", o.output.Value)
	}
	if o.pager != "auto" && o.pager != "never" {
		return fmt.Errorf("--pager: wanted auto or never, found %q", o.pager)
	}
	return nil
}

// report returns the masked report for the selected view.
func (o *viewOptions) report(env *cli.Env, p *plan.Plan) *report.Plan {
	if o.view == viewServer {
		return report.NewFull(p, env.Masker(o.showSecrets))
	}
	return report.New(p, env.Masker(o.showSecrets))
}

// print prints the plan to stdout and its warnings to stderr. If the reader closes the
// output early, that isn't an error.
func (o *viewOptions) print(ctx context.Context, env *cli.Env, r *report.Plan) error {
	return printers.IgnoreClosed(o.write(ctx, env, r))
}

func (o *viewOptions) write(ctx context.Context, env *cli.Env, r *report.Plan) error {
	if len(o.heading) > 0 && (o.output.Format() != nil || o.usesExternalDiff(env)) {
		heading := plan.Note(plan.TypeHistory, "%s", strings.Join(o.heading, "\n"))
		r.SetRemarks(append(plan.Findings{heading}, r.Remarks...))
	}
	if len(r.Hooks) > 0 && o.showsHookEvents(env) {
		r = new(*r)
		r.SetRemarks(slice.Reject(r.Remarks, func(f plan.Finding) bool { return f.HasHookDiff }))
	}
	o.printMessages(env, r)
	if o.isForPeople() {
		r = o.selectDetails(r)
	}
	p, err := o.options(env)
	if err != nil {
		return err
	}
	printTo := func(out io.Writer, printer func(*report.Plan, printers.Options) error) error {
		return cli.PrintUntilCancelled(ctx, out, func(w io.Writer) error {
			p.Out = w
			return printer(r, p)
		})
	}
	switch {
	case o.output.Format() != nil:
		if o.output.Value == outputName {
			noteRefusals(env, r)
		}
		return printTo(env.Out, func(r *report.Plan, p printers.Options) error { return o.output.Format()(r, p) })
	case o.usesExternalDiff(env):
		noteRefusals(env, r)
		noteFindings(env, r)
		return externalDiff(ctx, env, env.Getenv("KUBECTL_EXTERNAL_DIFF"), r)
	}
	out, wait, err := env.Page(ctx, env.Out, env.PagerCommand(env.Out, o.pager, ""))
	if err != nil {
		return err
	}
	if len(o.heading) > 0 {
		heading := p.Fit(strings.Join(o.heading, "\n"), printers.Gap)
		if _, err := io.WriteString(out, printers.EscapeOutput(heading, p.Color)+"\n\n"); err != nil {
			return wait(err)
		}
	}
	return wait(printTo(out, o.printer(env)))
}

// showsHookEvents reports whether the output lists the changed hooks with their events.
func (o *viewOptions) showsHookEvents(env *cli.Env) bool {
	if !o.isForPeople() || o.usesExternalDiff(env) {
		return false
	}
	return o.reviews(env) || !o.brief(env)
}

func (o *viewOptions) usesExternalDiff(env *cli.Env) bool {
	return env.Getenv("KUBECTL_EXTERNAL_DIFF") != "" && !o.summary && !o.table
}

// printMessages prints the warnings and notes of a plan to stderr.
func (o *viewOptions) printMessages(env *cli.Env, r *report.Plan) {
	env.AddKinds(printers.ListRefs(r))
	for _, line := range printers.RemarkLines(o.selectDetails(r).Remarks, o.explain) {
		env.Remark(line)
	}
}

// selectDetails drops the findings that only explain, unless the user has asked for them.
func (o *viewOptions) selectDetails(r *report.Plan) *report.Plan {
	if o.explain {
		return r
	}
	return r.WithoutDetails()
}

func (o *viewOptions) isForPeople() bool {
	return o.output.Format() == nil || o.output.Value == outputMarkdown || o.output.Value == outputHTML
}

// noteFindings prints the fields added by hand and the effects to stderr, for an output that has no
// place for them.
func noteFindings(env *cli.Env, r *report.Plan) {
	for _, line := range append(printers.AddedLines(r.Added, cmp.Or(r.AddedRemedy, printers.RemoveAddedInPlan)), printers.EffectLines(r.Effects)...) {
		env.Note("%s", line)
	}
}

// noteRefusals prints the reasons of refusals to stderr, for an output that has no place for them.
func noteRefusals(env *cli.Env, r *report.Plan) {
	for _, line := range printers.RefusalLines(r) {
		env.Note("%s", line)
	}
}

// reviews reports whether the output has the content of the view "changes".
func (o *viewOptions) reviews(env *cli.Env) bool {
	return isChangesView(env, o.view) || o.output.Value == outputMarkdown || o.output.Value == outputHTML
}

// brief reports whether the output only lists the objects.
func (o *viewOptions) brief(env *cli.Env) bool { return o.summary || (o.table && !o.reviews(env)) }

// showsReasons reports whether a reader of stderr has seen the reasons of refusals in the diff.
func (o *viewOptions) showsReasons(env *cli.Env) bool {
	return env.Environment == "" &&
		o.output.Value == "" &&
		o.view != viewFields &&
		env.Getenv("KUBECTL_EXTERNAL_DIFF") == "" &&
		env.PagerCommand(env.Out, o.pager, "") == "" && cli.SameFile(env.Out, env.ErrOut)
}

func (o *viewOptions) options(env *cli.Env) (printers.Options, error) {
	p, err := env.PrintOptions()
	p.Explain = o.explain
	p.Destroys = o.destroys
	p.Concludes = o.concludes
	p.Context = o.context
	p.LineNumbers = o.lineNumbers
	p.ShowIgnored = o.showIgnored
	if o.reviews(env) && !o.given("context-lines") {
		p.Context = 1
	}
	return p, err
}

func (o *viewOptions) printer(env *cli.Env) func(*report.Plan, printers.Options) error {
	switch {
	case o.reviews(env) && o.summary:
		return review.ReviewSummary
	case o.reviews(env):
		return review.Review
	case o.brief(env):
		return text.Summary
	case o.view == viewFields:
		return text.Fields
	default:
		return text.Report
	}
}

// printResult prints a result that has its own text.
func printResult(env *cli.Env, output cli.Output, result interface{ Print(printers.Options) error }) error {
	return env.PrintResult(output, result, result.Print)
}
