package packages

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/overview"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/remote"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

type queueOptions struct {
	ask   askOptions
	name  string
	watch watchOptions
}

func newQueue(env *cli.Env) *cobra.Command {
	o := &queueOptions{}
	cmd := &cobra.Command{
		Use:   "queue [NAME]",
		Short: "Show the running and waiting tasks of an application",
		Long: `Shows the running controller's task queues for an application and its hooks, or for all
applications. It lists each task with its age, next retry and last error. Only the first
task of a queue runs or is retried.

NAME is ` + nameUsage + `.`,
		Example: fmt.Sprintf(`  %[1]s packages queue demo.shop
  %[1]s packages queue shop -n demo --watch`, env.Name),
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
	o.ask.addFlags(cmd, &report.Queues{})
	f := flags.For(cmd)
	f.StringVar(&o.name, "name", "", "Application name, instead of the argument", flags.Selection)
	o.watch.addFlags(cmd, "the tasks change", time.Second)
	completeFlag(cmd, "name", completeInstances(env, &o.ask))
	return cmd
}

// Complete finds the full name of the application, if the user has named one.
func (o *queueOptions) Complete(env *cli.Env, args []string) (err error) {
	o.name, err = namedArg(env, args, o.name)
	return err
}

// Validate checks the values of the flags.
func (o *queueOptions) Validate() error {
	if err := o.watch.validate(); err != nil {
		return err
	}
	return o.ask.validate()
}

// Run prints the queues once, or whenever they change.
func (o *queueOptions) Run(ctx context.Context, env *cli.Env) error {
	name := o.name
	return o.watch.run(ctx, env, o.ask.output.Value, func(ctx context.Context) (answer, error) {
		clients, err := o.ask.clients(ctx, env, name)
		if err != nil {
			return answer{}, err
		}
		all, err := askAll(clients,
			func(c debug.Client) (*report.Queues, error) { return c.Queues(ctx, name) },
			func(q *report.Queues) *map[string]report.Queue { return &q.Queues })
		if err != nil {
			return answer{}, explainNotLoaded(ctx, env, name, err)
		}
		all.Warnings = o.warnings(ctx, env, clients[0], name)
		return answer{all.Shape() + strings.Join(all.Warnings, "\n"), func() error {
			return o.ask.print(env, all, func(p printers.Options) error { return packageprinters.Queues(all, p) })
		}}, nil
	})
}

// warnings returns the warnings of one application, as far as they are available. The
// queues are useful without them, for example while the API server is down.
func (o *queueOptions) warnings(ctx context.Context, env *cli.Env, client debug.Client, name string) []string {
	_, deckhouse := client.Transport.(remote.Platform)
	if deckhouse || name == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, optionalTimeout)
	defer cancel()
	i, err := client.Instance(ctx, name)
	if err != nil {
		return nil
	}
	if o.ask.socket != "" { // the socket may belong to another cluster
		return i.Warnings
	}
	if apps, err := findApplications(ctx, env); err == nil {
		if app, err := apps.Get(ctx, name); err == nil {
			return overview.Line(overview.Input{Application: app, Instance: i}, env.Clock.Now()).Warnings
		}
	}
	return i.Warnings
}
