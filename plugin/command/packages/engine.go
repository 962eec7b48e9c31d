package packages

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
)

// Engine gives the commands for packages the views and runs of the commands for manifests.
type Engine struct {
	PlanView PlanView
	Applier  Applier
	Remover  Remover
}

// PlanView prints a plan as the diff command does.
type PlanView interface {
	// AddFlags adds the flags for the output.
	AddFlags(cmd *cobra.Command)
	// Validate refuses invalid combinations of flags.
	Validate() error
	// Whole reports whether complete objects are printed. Unmasked reports whether secrets
	// are printed.
	Whole() bool
	Unmasked() bool
	// Show prints a plan. Its error has exit code 1 for differences and 2 for failures.
	Show(ctx context.Context, r *report.Plan) error
	// Fail adds the exit code for a failed comparison to an error.
	Fail(err error) error
}
