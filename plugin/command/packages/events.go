package packages

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

func newEvents(env *cli.Env) *cobra.Command {
	var output cli.Output
	cmd := &cobra.Command{
		Use:   "events NAME",
		Short: "List the events about an application and its objects",
		Long: `Lists events, newest last. It covers the Application, the objects of its last apply,
their dependents such as Pods, and other objects named d8a-INSTANCE-….

NAME is ` + nameUsage + `.`,
		Example: fmt.Sprintf("  %[1]s packages events demo.shop", env.Name),
		Args:    oneArg(nameUsage),
		RunE: func(cmd *cobra.Command, args []string) error {
			apps, app, err := new(askOptions).findApplication(cmd.Context(), env, args[0])
			if err != nil {
				return err
			}
			events, err := apps.Events(cmd.Context(), app, env.Masker(false))
			if err != nil {
				return err
			}
			all := &report.Events{Items: events}
			return env.PrintResult(output, all, func(p printers.Options) error {
				return packageprinters.Events(app.Namespace, events, p)
			})
		},
		ValidArgsFunction: completeApplications(env),
	}
	output.AddFlag(cmd, &report.Events{})
	return cmd
}
