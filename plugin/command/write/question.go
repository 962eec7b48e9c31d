package write

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/review"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/text"
)

// question asks for the confirmation of a run.
type question struct {
	text string
	// warnings are the types of the findings that the answer accepts.
	warnings []string
}

// ask returns the answer. more lists answers other than yes and no.
func (q question) ask(ctx context.Context, env *cli.Env, more string) (string, error) {
	if len(q.warnings) == 0 {
		return env.Prompt(ctx, fmt.Sprintf("%s? [y/N] %s", q.text, more))
	}
	return env.Prompt(ctx, fmt.Sprintf("%s, and accept the warnings (%s)? [yes/N] %s", q.text, strings.Join(q.warnings, ", "), more))
}

// checkAnswer returns an error unless the user confirms. A habitual "y" accepts no warning.
func (q question) checkAnswer(answer string) error {
	if answer == "y" && len(q.warnings) > 0 {
		return cli.Exit(cli.ExitRefused, host.Unwritten(errors.New(`to accept warnings, type "yes"`)))
	}
	return cli.CheckAnswer(answer)
}

// confirm asks the user to confirm a plan. If the result isn't nil, the user wants to see a new plan without these
// objects.
func (d *display) confirm(ctx context.Context, r run.Run) (map[object.Ref]bool, error) {
	p := r.Review()
	q := question{text: fmt.Sprintf("%s in context %q", r.Question(), p.Context.Context), warnings: r.ListWarnings()}
	more := "or v(iew): "
	if d.canSelect() {
		more = "or v(iew), s(elect): "
	}
	answer, except, err := d.askAboutPlan(ctx, p, func() (string, error) { return q.ask(ctx, d.env, more) })
	if except != nil || err != nil {
		return except, err
	}
	return nil, q.checkAnswer(answer)
}

// offerSelection is confirm for a run without a question. If refused objects stop it, the user may select the others.
func (d *display) offerSelection(ctx context.Context, r run.Run) (map[object.Ref]bool, error) {
	p := r.Review()
	if len(p.Obstacles.ListStoppingObjects()) == 0 || !p.Writes() || d.isDryRun || !d.canSelect() || !d.env.CanAsk() {
		return nil, nil
	}
	const text = "The refused objects stop this run. To apply others on purpose, s(elect) them. Or v(iew), q(uit): "
	_, except, err := d.askAboutPlan(ctx, p, func() (string, error) { return d.env.Prompt(ctx, text) })
	return except, err
}

func (d *display) canSelect() bool { return d.selects && d.env.Redraws(d.env.ErrOut) }

// askAboutPlan repeats a question after "view" and a cancelled "select". It returns the last answer, and the objects
// that the user has switched off.
func (d *display) askAboutPlan(
	ctx context.Context, p *plan.Review, ask func() (string, error),
) (answer string, except map[object.Ref]bool, err error) {
	for except == nil && err == nil {
		answer, err = ask()
		switch {
		case err != nil:
		case answer == "v" || answer == "view":
			err = d.viewAll(ctx, p)
		case d.canSelect() && (answer == "s" || answer == "select"):
			except, err = d.choose(ctx, p)
		default:
			return answer, nil, nil
		}
	}
	d.except = except
	return answer, except, err
}

// offerSecrets asks on a terminal whether a rollback should restore secret values too. It returns the new rollback if
// the user agrees, and otherwise nil.
func (d *display) offerSecrets(ctx context.Context, r *run.Rollback) (*run.Rollback, error) {
	text := r.SecretsQuestion()
	if text == "" || !d.env.CanAsk() {
		return nil, nil
	}
	answer, err := d.env.Prompt(ctx, text+"? [y/N] ")
	if err != nil {
		return nil, err
	}
	hasAgreed := cli.CheckAnswer(answer) == nil
	if !hasAgreed {
		return nil, nil
	}
	return r.WithSecrets(ctx)
}

// viewAll shows every line of every changed object. It uses stderr, like the question.
func (d *display) viewAll(ctx context.Context, p *plan.Review) error {
	o, err := d.view.PrintOptions(d.env)
	if err != nil {
		return err
	}
	o.Color, err = d.env.Colors(d.env.ErrOut)
	if err != nil {
		return err
	}
	out, wait, err := d.env.Page(ctx, d.env.ErrOut, d.env.PagerCommand(d.env.ErrOut, d.view.Pager, cli.InstalledPager()))
	if err != nil {
		return err
	}
	o.Out = out
	o.Context = -1
	return wait(text.Report(d.view.SelectDetails(d.view.Report(d.env, p)), o))
}

// choose lets the user switch objects on and off. It returns the objects that are off, or nil if
// the user cancels.
func (d *display) choose(ctx context.Context, p *plan.Review) (map[object.Ref]bool, error) {
	offered := *p.Plan
	offered.Objects = slices.Concat(
		slice.Filter(p.Objects, func(o *plan.Object) bool { return o.Op != plan.OpNone }),
		slice.Filter(p.Omitted, func(o *plan.Object) bool { return d.except[o.Ref] }))
	refused := sets.New(p.Obstacles.ListStoppingObjects()...)
	var choices []review.Choice
	for i, report := range d.view.Report(d.env, p.WithPlan(&offered)).Objects {
		ref := offered.Objects[i].Ref
		choices = append(choices, review.Choice{Object: report, Off: d.except[ref] || refused.Has(ref)})
	}
	o, err := d.view.PrintOptions(d.env)
	if err != nil {
		return nil, err
	}
	in, done, err := d.env.AnswerSource()
	if err != nil {
		return nil, err
	}
	defer done()
	o.Out = d.env.ErrOut
	choices, err = review.Choose(ctx, in, choices, o, os.Environ())
	switch {
	case errors.Is(err, context.Canceled):
		return nil, cli.ErrQuestionInterrupted
	case err != nil || choices == nil:
		return nil, err
	}
	except := map[object.Ref]bool{}
	for i, c := range choices {
		if c.Off {
			except[offered.Objects[i].Ref] = true
		}
	}
	return except, nil
}
