package views

import (
	"context"
	"io"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// PrintSections prints the plan of each named environment as text or Markdown. A plan may be nil.
func (o *Options) PrintSections(ctx context.Context, env *cli.Env, names []string, plans []*report.Plan) error {
	shown := make([]*report.Plan, len(plans))
	for i, r := range plans {
		if r != nil {
			shown[i] = o.SelectDetails(o.dropNotesOnShownHooks(env, r))
		}
	}
	p, err := o.PrintOptions(env)
	if err != nil {
		return err
	}
	markdown := o.Output.Value == OutputMarkdown
	printer := o.printer(env)
	if markdown {
		printer = func(r *report.Plan, p printers.Options) error { return o.Output.Format()(r, p) }
	}
	out, wait, err := env.Page(ctx, env.Out, env.PagerCommand(env.Out, o.Pager, ""))
	if err != nil {
		return err
	}
	return printers.IgnoreClosed(wait(cli.PrintUntilCancelled(ctx, out, func(w io.Writer) error {
		p.Out = w
		return printers.PrintSections(foldSections(names, shown, printer), markdown, p)
	})))
}

// foldSections returns the common changes, and then the rest of each plan.
func foldSections(
	names []string, plans []*report.Plan, printer func(*report.Plan, printers.Options) error,
) []printers.Section {
	var sections []printers.Section
	add := func(r *report.Plan, in ...int) {
		var s printers.Section
		for _, i := range in {
			s.Environments = append(s.Environments, names[i])
		}
		if r != nil {
			s.Print = func(p printers.Options) error { return printer(r.WithRisks(), p) }
		}
		sections = append(sections, s)
	}
	common, remaining := report.Fold(plans)
	for _, c := range common {
		add(c.Plan, c.In...)
	}
	for i, r := range remaining {
		add(r, i)
	}
	return sections
}
