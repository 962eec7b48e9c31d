package packages

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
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
next action to take.

NAME is ` + nameUsage + `.`,
		Example: fmt.Sprintf("  %[1]s packages explain demo.shop", env.Name),
		Args:    oneArg(nameUsage),
		RunE: func(cmd *cobra.Command, args []string) error {
			name, err := instanceName(env, args[0])
			if err != nil {
				return err
			}
			v, err := o.overview(cmd.Context(), env, name)
			if err != nil {
				return err
			}
			e := overview.Explain(v, env.Name)
			return o.print(env, e, func(p printers.Options) error { return packageprinters.Explanation(e, p) })
		},
		ValidArgsFunction: completeApplications(env),
	}
	o.addFlags(cmd, &report.Explanation{})
	return cmd
}
