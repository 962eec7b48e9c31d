package packages

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

func newSnapshots(env *cli.Env) *cobra.Command {
	o := &askOptions{}
	cmd := &cobra.Command{
		Use:   "snapshots NAME",
		Short: "Show the objects that an application's hooks receive",
		Long: `Shows the running controller's snapshots for an application's hooks. For each kubernetes
binding, it lists the objects that the hook receives, and how many changed since the
start and since the hook's last run. Data from Secrets is masked unless you use
--show-secrets. "packages hooks run" can read its objects from the output of -o yaml.

The command prints each binding's jqFilter, and marks results that are null. For an empty
snapshot, it names up to five objects of that kind with the selectors that exclude them.
It only looks in the namespaces that the binding watches. Deckhouse doesn't report these details.

NAME is ` + nameUsage + `.`,
		Example: fmt.Sprintf(`  %[1]s packages snapshots demo.shop
  %[1]s packages snapshots shop -n demo -o yaml`, env.Name),
		Args: oneArg(nameUsage),
		RunE: func(cmd *cobra.Command, args []string) error {
			name, err := instanceName(env, args[0])
			if err != nil {
				return err
			}
			client, err := o.client(cmd.Context(), env, name)
			if err != nil {
				return err
			}
			all, err := client.Snapshots(cmd.Context(), name)
			if err != nil {
				return explainNotLoaded(cmd.Context(), env, name, err)
			}
			return o.print(env, all, func(p printers.Options) error { return packageprinters.Snapshots(*all, p) })
		},
		ValidArgsFunction: completeInstances(env, o),
	}
	o.addFlags(cmd, &report.Snapshots{})
	return cmd
}
