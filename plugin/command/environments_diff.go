package command

import (
	"context"
	"io"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// runEach compares several environments with their clusters.
func (o *diffOptions) runEach(ctx context.Context, env *cli.Env, names []string) error {
	plans := make([]*report.Plan, len(names))
	all := inEnvironments(env, names, func(i int, env *cli.Env) (err error) {
		own := *o
		own.source.Environment = names[i]
		plans[i], err = own.compare(ctx, env)
		if err != nil {
			return &cli.ExitError{Code: cli.ExitDiffFailed, Err: err}
		}
		return own.verdict(env, plans[i])
	})
	if err := o.view.printEach(ctx, env, all, plans); err != nil {
		return cli.Exit(cli.ExitDiffFailed, err)
	}
	return joinFailures(ctx, all)
}

// printEach prints the plans of several environments. A change that is equal in several is shown
// once. A plan is nil if its environment has failed.
func (o *viewOptions) printEach(ctx context.Context, env *cli.Env, all []outcome, plans []*report.Plan) error {
	shown := make([]*report.Plan, len(plans))
	for i, r := range plans {
		if r != nil {
			all[i].report = r
			o.printMessages(all[i].env, r)
			shown[i] = o.selectDetails(r)
		}
	}
	p, err := o.options(env)
	if err != nil {
		return err
	}
	markdown := o.output.Value == outputMarkdown
	printer := o.printer(env)
	if markdown {
		printer = func(r *report.Plan, p printers.Options) error { return o.output.Format()(r, p) }
	} else if o.output.Format() != nil {
		return env.PrintResult(o.output, toResults(ctx, all), nil)
	}
	out, wait, err := env.Page(ctx, env.Out, env.PagerCommand(env.Out, o.pager, ""))
	if err != nil {
		return err
	}
	return printers.IgnoreClosed(wait(cli.PrintUntilCancelled(ctx, out, func(w io.Writer) error {
		p.Out = w
		return printers.PrintSections(foldSections(all, shown, printer), markdown, p)
	})))
}

// foldSections returns the common changes, and then the rest of each plan.
func foldSections(
	all []outcome, plans []*report.Plan, printer func(*report.Plan, printers.Options) error,
) []printers.Section {
	var sections []printers.Section
	add := func(r *report.Plan, in ...int) {
		var s printers.Section
		for _, i := range in {
			s.Environments = append(s.Environments, all[i].name)
		}
		if r != nil {
			s.Print = func(p printers.Options) error { return printer(r, p) }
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
