package packages

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

type snapshotsOptions struct {
	ask  askOptions
	name string
}

func newSnapshots(env *cli.Env) *cobra.Command {
	o := &snapshotsOptions{}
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
			if err := o.Complete(env, args); err != nil {
				return err
			}
			if err := o.Validate(); err != nil {
				return err
			}
			return o.Run(cmd.Context(), env)
		},
		ValidArgsFunction: completeInstances(env, &o.ask),
	}
	o.ask.addFlags(cmd, &report.Snapshots{})
	return cmd
}

// Complete finds the full name of the application.
func (o *snapshotsOptions) Complete(env *cli.Env, args []string) (err error) {
	o.name, err = instanceName(env, args[0])
	return err
}

// Validate checks the flags that select the controller.
func (o *snapshotsOptions) Validate() error { return o.ask.validate() }

// Run asks the controller, and prints its answer.
func (o *snapshotsOptions) Run(ctx context.Context, env *cli.Env) error {
	client, err := o.ask.client(ctx, env, o.name)
	if err != nil {
		return err
	}
	all, err := client.Snapshots(ctx, o.name)
	if err != nil {
		return explainNotLoaded(ctx, env, o.name, err)
	}
	return o.ask.print(env, all, func(p printers.Options) error { return packageprinters.Snapshots(*all, p) })
}
