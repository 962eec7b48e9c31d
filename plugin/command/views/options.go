package views

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/review"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/text"
)

// These are the values of --view.
const (
	Changes = "changes"
	Text    = "text"
	Fields  = "fields"
	Server  = "server"
)

// Options configure how a plan is printed.
type Options struct {
	Output      cli.Output
	Name        string
	context     int
	lineNumbers bool
	ShowIgnored bool
	ShowSecrets bool
	summary     bool
	explain     bool
	Pager       string
	// Table reduces all views except "changes" to the table of operations.
	Table bool
	// prefersText is set by PreferText.
	prefersText bool
	// Destroys is set for commands that delete all objects.
	Destroys bool
	// Concludes is set if an unchanged plan gets a closing line below its table.
	Concludes bool
	// Heading has escaped lines for the top of the text. Other outputs get them as a note.
	Heading []string
	// IsGiven reports whether a flag is on the command line.
	IsGiven func(flag string) bool
}

// TableOnly returns the options of a command that prints only the table of operations, and has no flags for it.
func TableOnly() Options {
	return Options{Name: Text, Table: true, Pager: "auto", IsGiven: func(string) bool { return false }}
}

// AddFlags adds the flags that choose and adjust the view.
func (o *Options) AddFlags(cmd *cobra.Command) {
	f := flags.For(cmd)
	o.Output.AddFlag(cmd, &report.Plan{})
	f.BoolVar(&o.ShowSecrets, "show-secrets", false,
		"Don't mask the values of Secrets, passwords outside them, and fields that were added by hand",
		flags.Output, flags.NotInPlan, flags.NotInUndo)
	o.AddTextFlags(cmd)
}

// AddTextFlags adds the flags for the text of a diff.
func (o *Options) AddTextFlags(cmd *cobra.Command) {
	f := flags.For(cmd)
	o.IsGiven = cmd.Flags().Changed
	f.StringVar(&o.Name, "view", "",
		"Layout of the diff: changes (default), text (lines of YAML), "+otherViewsHelp,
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
	f.BoolVar(&o.ShowIgnored, "show-ignored", false,
		"Also show differences that the server would undo, or that rules leave to the cluster",
		flags.Output, flags.NotInPlan, flags.NotInUndo)
	f.StringVar(&o.Pager, "pager", "auto", "Paging: auto (use $TAZUNA_PAGER or $PAGER on a terminal), never",
		flags.Output, flags.NotInPlan, flags.NotInUndo)
}

// PreferText makes the view "text" the default without a terminal, as the original tool has it for the state commands.
func (o *Options) PreferText(cmd *cobra.Command) {
	o.prefersText = true
	cmd.Flag("view").Usage = "Layout of the diff: changes (default on a terminal), text (lines of YAML, default elsewhere), " + otherViewsHelp
}

const otherViewsHelp = "fields (one line for each path), server (the whole live object against the server's dry run). $TAZUNA_VIEW sets the default"

// Validate refuses unknown views and flags that exclude each other.
func (o *Options) Validate() error {
	if err := checkView("--view", o.Name); err != nil {
		return err
	}
	if o.summary && (o.Output.Value == OutputMarkdown || o.Output.Value == OutputHTML) {
		return fmt.Errorf("--summary can't be used with -o %s, which already collapses the objects", o.Output.Value)
	}
	if o.Pager != "auto" && o.Pager != "never" {
		return fmt.Errorf("--pager: wanted auto or never, found %q", o.Pager)
	}
	return nil
}

// Report returns the masked report for the selected view.
func (o *Options) Report(env *cli.Env, p *plan.Review) *report.Plan {
	if o.Name == Server {
		return report.NewFull(p, env.Masker(o.ShowSecrets))
	}
	return report.New(p, env.Masker(o.ShowSecrets))
}

// Print prints the plan to stdout and its warnings to stderr. If the reader closes the
// output early, that isn't an error.
func (o *Options) Print(ctx context.Context, env *cli.Env, r *report.Plan) error {
	return printers.IgnoreClosed(o.write(ctx, env, r))
}

func (o *Options) write(ctx context.Context, env *cli.Env, r *report.Plan) error {
	if len(o.Heading) > 0 && (o.Output.Format() != nil || o.usesExternalDiff(env)) {
		heading := plan.Note(plan.TypeHistory, "%s", strings.Join(o.Heading, "\n"))
		r.SetRemarks(append(plan.Findings{heading}, r.Remarks...))
	}
	r = o.dropNotesOnShownHooks(env, r).WithRisks()
	if o.shortensDisclaimer(env) {
		r = r.WithShortDisclaimer()
	}
	o.PrintMessages(env, r)
	if o.isForPeople() {
		r = o.SelectDetails(r)
	}
	p, err := o.PrintOptions(env)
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
	case o.Output.Format() != nil:
		if o.Output.Value == outputName {
			noteRefusals(env, r)
		}
		return printTo(env.Out, func(r *report.Plan, p printers.Options) error { return o.Output.Format()(r, p) })
	case o.usesExternalDiff(env):
		noteRefusals(env, r)
		NoteFindings(env, r)
		return externalDiff(ctx, env, env.Getenv("KUBECTL_EXTERNAL_DIFF"), r)
	}
	out, wait, err := env.Page(ctx, env.Out, env.PagerCommand(env.Out, o.Pager, ""))
	if err != nil {
		return err
	}
	if len(o.Heading) > 0 {
		heading := p.Fit(strings.Join(o.Heading, "\n"), printers.Gap)
		if _, err := io.WriteString(out, printers.EscapeOutput(heading, p.Color)+"\n\n"); err != nil {
			return wait(err)
		}
	}
	return wait(printTo(out, o.printer(env)))
}

// dropNotesOnShownHooks returns the plan without the notes that announce a hook, if the output shows that hook.
func (o *Options) dropNotesOnShownHooks(env *cli.Env, r *report.Plan) *report.Plan {
	if len(r.Hooks) == 0 || !o.showsHookEvents(env) {
		return r
	}
	r = new(*r)
	r.SetRemarks(slice.Reject(r.Remarks, func(f plan.Finding) bool { return f.HasHookDiff }))
	return r
}

// showsHookEvents reports whether the output lists the changed hooks with their events.
func (o *Options) showsHookEvents(env *cli.Env) bool {
	if !o.isForPeople() || o.Output.Value == OutputEvents || o.usesExternalDiff(env) {
		return false
	}
	return !o.IsBrief(env)
}

// shortensDisclaimer reports whether the output is the changes view or a comment, without --explain.
func (o *Options) shortensDisclaimer(env *cli.Env) bool {
	isChanges := o.Output.Format() == nil && o.isChanges(env) && !o.usesExternalDiff(env)
	return !o.explain && (isChanges || o.Output.Value == OutputMarkdown)
}

func (o *Options) usesExternalDiff(env *cli.Env) bool {
	return env.Getenv("KUBECTL_EXTERNAL_DIFF") != "" && !o.summary && !o.Table
}

// PrintMessages prints the warnings and notes of a plan to stderr.
func (o *Options) PrintMessages(env *cli.Env, r *report.Plan) {
	env.AddKinds(printers.ListRefs(r))
	remarks := o.SelectDetails(o.dropNotesOnShownHooks(env, r)).Remarks
	if o.reviews(env) && !o.usesExternalDiff(env) { // it has a list of them
		remarks = slice.Reject(remarks, plan.Finding.IsRisk)
	}
	for _, line := range printers.RemarkLines(remarks, o.explain) {
		env.Remark(line)
	}
}

// SelectDetails drops the findings that only explain, unless the user has asked for them.
func (o *Options) SelectDetails(r *report.Plan) *report.Plan {
	if o.explain {
		return r
	}
	return r.WithoutDetails()
}

func (o *Options) isForPeople() bool {
	return o.Output.Format() == nil || o.Output.Value == OutputMarkdown || o.Output.Value == OutputHTML
}

// NoteFindings prints the fields added by hand and the effects to stderr, for an output that has no
// place for them.
func NoteFindings(env *cli.Env, r *report.Plan) {
	for _, line := range append(printers.AddedLines(r.Added, cmp.Or(r.AddedRemedy, printers.RemoveAddedInPlan)), printers.EffectLines(r.Effects, false)...) {
		env.Note("%s", line)
	}
}

// noteRefusals prints the reasons of refusals to stderr, for an output that has no place for them.
func noteRefusals(env *cli.Env, r *report.Plan) {
	for _, line := range printers.RefusalLines(r) {
		env.Note("%s", line)
	}
}

func (o *Options) isChanges(env *cli.Env) bool {
	return IsChanges(env, o.Name) || (o.Name == "" && o.Output.Value == "" && !o.prefersText)
}

// reviews reports whether the output has the content of the view "changes".
func (o *Options) reviews(env *cli.Env) bool {
	return o.isChanges(env) || o.Output.Value == OutputMarkdown || o.Output.Value == OutputHTML
}

// IsBrief reports whether the output only lists the objects.
func (o *Options) IsBrief(env *cli.Env) bool { return o.summary || (o.Table && !o.reviews(env)) }

// ShowsReasons reports whether a reader of stderr has seen the reasons of refusals in the diff.
func (o *Options) ShowsReasons(env *cli.Env) bool {
	return env.Environment == "" &&
		o.Output.Value == "" &&
		o.Name != Fields &&
		env.Getenv("KUBECTL_EXTERNAL_DIFF") == "" &&
		env.PagerCommand(env.Out, o.Pager, "") == "" && cli.SameFile(env.Out, env.ErrOut)
}

// PrintOptions adds the flags to the settings of the terminal.
func (o *Options) PrintOptions(env *cli.Env) (printers.Options, error) {
	p, err := env.PrintOptions()
	p.Explain = o.explain
	p.Destroys = o.Destroys
	p.Concludes = o.Concludes
	p.Context = o.context
	p.LineNumbers = o.lineNumbers
	p.ShowIgnored = o.ShowIgnored
	p.ShowsNewWhole = o.Output.Value == "" && !cli.IsTerminal(env.Out)
	if o.reviews(env) && !o.IsGiven("context-lines") {
		p.Context = 1
	}
	return p, err
}

func (o *Options) printer(env *cli.Env) func(*report.Plan, printers.Options) error {
	switch {
	case o.reviews(env) && o.summary:
		return review.ReviewSummary
	case o.reviews(env):
		return review.Review
	case o.IsBrief(env):
		return text.Summary
	case o.Name == Fields:
		return text.Fields
	default:
		return text.Report
	}
}

// PrintResult prints a result that has its own text.
func PrintResult(env *cli.Env, output cli.Output, result interface{ Print(printers.Options) error }) error {
	return env.PrintResult(output, result, result.Print)
}

// PrintRemarks prints each remark to stderr.
func PrintRemarks(env *cli.Env, remarks plan.Findings) {
	for _, line := range printers.RemarkLines(remarks, true) {
		env.Remark(line)
	}
}

// Explains reports whether the user has passed --explain.
func (o *Options) Explains() bool { return o.explain }
