package command

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/views"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/obstacle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
)

// planView prints a plan of the packages controller as diff does.
type planView struct {
	env    *cli.Env
	diff   diffOptions
	failOn failon.List
}

// AddFlags adds the view flags of diff.
func (v *planView) AddFlags(cmd *cobra.Command) {
	v.diff.view.AddFlags(cmd)
	options.AddFailOnFlag(cmd, &v.failOn, "")
	flags.For(cmd).BoolVar(&v.diff.exitCode, "exit-code", true, "Exit with 1 when there are differences", flags.Output)
}

// Validate checks the values of the flags.
func (v *planView) Validate() error { return v.diff.view.Validate() }

// Whole reports whether the view needs complete objects.
func (v *planView) Whole() bool { return v.diff.view.Name == views.Server }

// Unmasked reports whether values of Secrets are shown.
func (v *planView) Unmasked() bool { return v.diff.view.ShowSecrets }

// Show prints a plan. Its error has the exit code of diff.
func (v *planView) Show(ctx context.Context, r *report.Plan) error {
	r.SetFailOn(v.failOn)
	r.Obstacles = obstacle.FindInReport(r)
	r.AddedRemedy = "the end of maintenance"
	if err := v.diff.view.Print(ctx, v.env, r); err != nil {
		return cli.Exit(cli.ExitDiffFailed, err)
	}
	return v.diff.verdict(v.env, r)
}

// Fail adds the exit code of diff to an error.
func (v *planView) Fail(err error) error {
	if err == nil {
		return nil
	}
	return &cli.ExitError{Code: cli.ExitDiffFailed, Err: err}
}
