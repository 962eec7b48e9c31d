package packages

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

type dumpOptions struct {
	ask  askOptions
	name string
}

func newDump(env *cli.Env) *cobra.Command {
	o := &dumpOptions{}
	cmd := &cobra.Command{
		Use:   "dump [NAME]",
		Short: "Show the controller's state of applications",
		Long: `Asks the running controller for an application, or for all: version, conditions,
settings and values, images, repository, hooks, and the progress of the last apply.
A terminal gets a short form. A pipe and -o get everything.
Secret values are masked unless --show-secrets is given.

NAME is ` + nameUsage + `.`,
		Example: fmt.Sprintf(`  # all applications, one line each
  %[1]s packages dump

  # one application, as YAML
  %[1]s packages dump --name demo.shop -o yaml`, env.Name),
		Args: atMostName,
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
	o.ask.addFlags(cmd, &report.Instances{})
	flags.For(cmd).StringVar(&o.name, "name", "", "Application name, instead of the argument", flags.Selection)
	completeFlag(cmd, "name", completeInstances(env, &o.ask))
	return cmd
}

// Complete finds the full name of the application, if the user has named one.
func (o *dumpOptions) Complete(env *cli.Env, args []string) (err error) {
	o.name, err = namedArg(env, args, o.name)
	return err
}

// Validate checks the flags that select the controller.
func (o *dumpOptions) Validate() error { return o.ask.validate() }

// Run asks the controller, and prints its answer.
func (o *dumpOptions) Run(ctx context.Context, env *cli.Env) error {
	name := o.name
	clients, err := o.ask.clients(ctx, env, name)
	if err != nil {
		return err
	}
	if name == "" {
		all, err := askAll(clients,
			func(c debug.Client) (*report.Instances, error) { return c.Instances(ctx) },
			func(i *report.Instances) *map[string]report.Instance { return &i.Apps })
		if err != nil {
			return err
		}
		return o.ask.print(env, all, func(p printers.Options) error { return packageprinters.Instances(all, p) })
	}
	one, err := clients[0].Instance(ctx, name)
	if err != nil {
		return explainNotLoaded(ctx, env, name, err)
	}
	return o.ask.print(env, one, func(p printers.Options) error { return packageprinters.Instance(one, p) })
}
