package packages

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

type logsOptions struct {
	ask         askOptions
	follow      bool
	since       time.Duration
	tail        int
	workloads   bool
	showSecrets bool
	output      cli.Output
}

func newLogs(env *cli.Env) *cobra.Command {
	o := &logsOptions{}
	cmd := &cobra.Command{
		Use:   "logs NAME",
		Short: "Print the controller's log for an application, or its Pod logs",
		Long: `Prints the controller's latest log lines for an application, including hook output,
newest last. The log begins at the start of the current leader. Lines of a removed
application are kept for some time. On Deckhouse, it prints the lines of the leader's log
that name the application. --follow continues after a restart of the controller.

The controller keeps 400 lines or 48 KiB for each application, regardless of --log-level.
A running hook may print a secret that it hasn't stored yet. So its live output also hides
words of 12 or more characters that mix letters and digits. Other new secrets are visible.

--workloads prints the last log lines of each container in the application's Pods instead.
For a crashed container, it uses the previous run. The Secrets of the application and of its
Pods are masked. If you can't read a Secret of a Pod, its log needs --show-secrets.

NAME is ` + nameUsage + `.`,
		Example: fmt.Sprintf(`  %[1]s packages logs demo.shop --since 10m
  %[1]s packages logs shop -n demo --follow
  %[1]s packages logs demo.shop --workloads`, env.Name),
		Args:              oneArg(nameUsage),
		RunE:              func(cmd *cobra.Command, args []string) error { return o.run(cmd.Context(), env, args[0]) },
		ValidArgsFunction: completeApplications(env),
	}
	o.ask.addControllerFlags(cmd)
	f := flags.For(cmd)
	f.BoolVarP(&o.follow, "follow", "f", false, "Stream new lines until Ctrl-C", flags.Common)
	f.DurationVar(&o.since, "since", 0, "Maximum age of lines, such as 10m (default all stored lines)", flags.Common)
	f.IntVar(&o.tail, "tail", -1, "Maximum number of lines (default all, or 20 per container with --workloads)",
		flags.Selection)
	f.BoolVar(&o.workloads, "workloads", false, "Print Pod logs instead of controller logs", flags.Selection)
	f.BoolVar(&o.showSecrets, "show-secrets", false, showSecretsHelp, flags.Output)
	o.output.AddFlag(cmd, &report.Logs{})
	return cmd
}

func (o *logsOptions) check() error {
	switch {
	case o.since < 0:
		return fmt.Errorf("--since: wanted more than 0, found %s", o.since)
	case o.follow && o.workloads:
		return errors.New("--follow can't be used with --workloads: use kubectl logs -f to follow Pods")
	case o.showSecrets && !o.workloads:
		return errors.New("--show-secrets needs --workloads: the controller stores only masked lines")
	case o.since > 0 && o.workloads:
		return errors.New("--since can't be used with --workloads")
	case o.follow && o.output.Value != "":
		return errors.New("--follow can't be used with -o")
	}
	return nil
}

func (o *logsOptions) run(ctx context.Context, env *cli.Env, text string) error {
	if err := o.check(); err != nil {
		return err
	}
	name, err := instanceName(env, text)
	if err != nil {
		return err
	}
	if o.workloads {
		return o.printWorkloads(ctx, env, name)
	}
	client, err := o.ask.client(ctx, env, name)
	if err != nil {
		return err
	}
	query := journal.Query{Last: max(o.tail, 0)}
	if o.since > 0 {
		query.Since = env.Clock.Now().Add(-o.since)
	}
	logs, err := client.Logs(ctx, name, query, 0)
	if err != nil {
		return explainNotLoaded(ctx, env, name, err)
	}
	if o.tail == 0 {
		logs.Items = []report.LogLine{}
	}
	err = o.print(env, logs)
	if err != nil {
		return err
	}
	if !o.follow {
		return nil
	}
	return newFollower(env, &o.ask, name, client).lines(ctx, name, logs, o.print)
}

// printWorkloads prints the logs of the application's Pods.
func (o *logsOptions) printWorkloads(ctx context.Context, env *cli.Env, name string) error {
	apps, err := o.ask.findApplicationsWith(ctx, env, name)
	if err != nil {
		return err
	}
	masker := env.Masker(o.showSecrets)
	lines, pods, err := apps.Logs(ctx, name, o.tail, masker, env.Warn)
	if err != nil {
		return err
	}
	if pods == 0 {
		env.Note("application %s has no Pods", name)
	}
	return o.print(env, lines)
}

func (o *logsOptions) print(env *cli.Env, logs *report.Logs) error {
	return env.PrintResult(o.output, logs, func(p printers.Options) error {
		return packageprinters.Logs(logs.Items, p)
	})
}
