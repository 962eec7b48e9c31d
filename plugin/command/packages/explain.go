package packages

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/overview"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

func newExplain(env *cli.Env) *cobra.Command {
	o := &askOptions{}
	cmd := &cobra.Command{
		Use:   "explain NAME",
		Short: "Show an application's current step, and what to do next",
		Long: `Checks the steps of an application: download, load, scheduling, configuration,
hook initialization, apply, workloads. It prints the current step, the reason, and the
next action to take. For a workload in trouble, these are the cause and the next step of
"status", with the end of its masked log.

NAME is ` + nameUsage + `.`,
		Example: fmt.Sprintf("  %[1]s packages explain demo.shop", env.Name),
		Args:    oneArg(nameUsage),
		RunE: func(cmd *cobra.Command, args []string) error {
			apps, app, err := o.findApplication(cmd.Context(), env, args[0])
			if err != nil {
				return err
			}
			e := overview.Explain(o.collectOverview(cmd.Context(), env, apps, app), env.Commands())
			commands := cause.Commands{Builder: env.Commands()}
			apps.AddCause(cmd.Context(), e, app, env.Masker(o.secrets), commands, env.Clock.Now())
			return o.print(env, e, func(p printers.Options) error { return packageprinters.Explanation(e, p) })
		},
		ValidArgsFunction: completeApplications(env),
	}
	o.addFlags(cmd, &report.Explanation{})
	return cmd
}
