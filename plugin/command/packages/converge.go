package packages

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

func newConverge(env *cli.Env) *cobra.Command {
	o := &askOptions{}
	cmd := &cobra.Command{
		Use:   "converge",
		Short: "List the packages that the controller is still working on",
		Long: `Lists the applications that have running or failing tasks, or wait for a requirement.
On Deckhouse, it lists modules instead. The command only reads, and doesn't wait.`,
		Example: fmt.Sprintf("  %s packages converge -o jsonpath={.converged}", env.Name),
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			client, err := o.client(cmd.Context(), env, "")
			if err != nil {
				return err
			}
			c, err := client.Convergence(cmd.Context())
			if err != nil {
				return err
			}
			return o.print(env, c, func(p printers.Options) error { return packageprinters.Convergence(c, p) })
		},
	}
	o.addFlags(cmd, &report.Convergence{})
	return cmd
}
