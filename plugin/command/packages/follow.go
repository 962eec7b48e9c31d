package packages

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/remote"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

type followOptions struct {
	ask   askOptions
	since time.Duration
}

func newFollow(env *cli.Env) *cobra.Command {
	o := &followOptions{}
	cmd := &cobra.Command{
		Use:   "follow NAME",
		Short: "Show a live timeline of an application",
		Long: `Prints each step as it happens, until Ctrl-C: the trigger of a run, hooks and their output,
the paths of changed values, changed objects, the revision, and what the apply waits for.
It continues after a restart of the controller. Times are in UTC. Secrets are masked.
NAME is ` + nameUsage + `.`,
		Example:           fmt.Sprintf("  %s packages follow demo.shop --since 10m", env.Name),
		Args:              oneArg(nameUsage),
		ValidArgsFunction: completeApplications(env),
		RunE:              func(cmd *cobra.Command, args []string) error { return o.run(cmd.Context(), env, args[0]) },
	}
	o.ask.addControllerFlags(cmd)
	flags.For(cmd).DurationVar(&o.since, "since", time.Minute, "Include steps newer than this duration, such as 10m",
		flags.Common)
	return cmd
}

func (o *followOptions) run(ctx context.Context, env *cli.Env, text string) error {
	if o.since < 0 {
		return fmt.Errorf("--since: wanted 0 or more, found %s", o.since)
	}
	name, client, err := o.ask.resolve(ctx, env, text)
	if err != nil {
		return err
	}
	f := newFollower(env, &o.ask, name, client)
	if _, deckhouse := client.Transport.(remote.Platform); deckhouse {
		return f.dumps(ctx, name)
	}
	logs, err := client.Logs(ctx, name, journal.Query{Since: env.Clock.Now().Add(-o.since)}, 0)
	if err != nil {
		return explainNotLoaded(ctx, env, name, err)
	}
	if len(logs.Items) == 0 {
		env.Note("Nothing has happened in the last %s. Waiting.", o.since)
	}
	if err := printTimeline(env, logs); err != nil {
		return err
	}
	return f.lines(ctx, name, logs, printTimeline)
}

func printTimeline(env *cli.Env, logs *report.Logs) error {
	return env.PrintResult(cli.Output{}, logs, func(p printers.Options) error {
		return packageprinters.Timeline(logs.Items, p)
	})
}
