package packages

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/recording"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

func newHooksRuns(env *cli.Env) *cobra.Command {
	o := &askOptions{}
	cmd := &cobra.Command{
		Use:   "runs NAME [RUN]",
		Short: "List the recorded hook runs of an application, or show one",
		Long: `Lists the last runs of each hook. With RUN, prints the input and the result of that run.
Stand-ins replace secrets. The controller keeps the last five runs of each hook and its last
failed run in memory, for 24 hours.
NAME is ` + nameUsage + `.`,
		Example:           fmt.Sprintf("  %s packages hooks runs demo.shop", env.Name),
		Args:              cobra.RangeArgs(1, 2),
		ValidArgsFunction: completeApplications(env),
		RunE: func(cmd *cobra.Command, args []string) error {
			_, runs, err := o.runs(cmd.Context(), env, args)
			if err != nil {
				return err
			}
			if len(args) == 2 {
				return env.PrintResult(o.output, runs.Items[0], nil)
			}
			return o.print(env, runs, func(p printers.Options) error { return packageprinters.RecordedRuns(runs, p) })
		},
	}
	o.addControllerFlags(cmd)
	o.output.AddFlag(cmd, &report.RecordedRuns{}, "text")
	return cmd
}

// runs returns the recorded runs that the arguments NAME [RUN] select.
func (o *askOptions) runs(ctx context.Context, env *cli.Env, args []string) (string, *report.RecordedRuns, error) {
	number := 0
	if len(args) == 2 {
		var err error
		number, err = strconv.Atoi(args[1])
		if err != nil || number < 1 {
			return "", nil, fmt.Errorf(`RUN: wanted a number from "packages hooks runs", found %q`, args[1])
		}
	}
	name, client, err := o.resolve(ctx, env, args[0])
	if err != nil {
		return "", nil, err
	}
	runs, err := client.Runs(ctx, name, number)
	if err == nil && number > 0 && len(runs.Items) == 0 {
		err = fmt.Errorf(`run %d of %s not found: "packages hooks runs" lists the runs that are still kept`,
			number, name)
	}
	return name, runs, explainNotLoaded(ctx, env, name, err)
}

type replayOptions struct {
	ask    askOptions
	of     packageOptions
	hooks  hookOptions
	values string
}

func newHooksReplay(env *cli.Env) *cobra.Command {
	o := &replayOptions{}
	cmd := &cobra.Command{
		Use:   "replay NAME [RUN] [--bundle PACKAGE]",
		Short: "Repeat a recorded hook run on this machine, and compare the results",
		Long: `Runs a hook from your sources with the input of a recorded run, and prints how the result differs.
RUN defaults to the last failed run, or else the last run. The operations of the hook aren't applied.
The exit code is 1 if the hook fails or panics.

` + debugHelp + ` Secrets are stand-ins, except for those in --values.

NAME is ` + nameUsage + `.`,
		Example:           fmt.Sprintf("  %s packages hooks replay demo.shop --bundle ./shop", env.Name),
		Args:              cobra.RangeArgs(1, 2),
		ValidArgsFunction: completeApplications(env),
		RunE:              func(cmd *cobra.Command, args []string) error { return o.run(cmd.Context(), env, args) },
	}
	o.ask.addControllerFlags(cmd)
	o.of.addPackageFlags(cmd)
	o.hooks.addFlags(cmd)
	o.hooks.addTimeout(cmd)
	o.hooks.addDebugFlag(cmd)
	flags.For(cmd).StringVar(&o.values, "values", "", "File with values that replace recorded values and stand-ins",
		flags.Input)
	o.ask.output.AddFlag(cmd, &report.Replay{}, "text")
	return cmd
}

func (o *replayOptions) run(ctx context.Context, env *cli.Env, args []string) error {
	name, runs, err := o.ask.runs(ctx, env, args)
	if err != nil {
		return err
	}
	if len(runs.Items) == 0 {
		return fmt.Errorf("the controller has no recorded hook run of %s", name)
	}
	slices.Reverse(runs.Items)
	run := runs.Items[max(0, slices.IndexFunc(runs.Items, func(r report.RecordedRun) bool {
		return r.Result.Failure() != ""
	}))]
	o.of.namespace, o.of.instance, _ = api.SplitInstanceName(name)
	replay, err := o.replay(ctx, env, run)
	if err != nil {
		return err
	}
	err = o.ask.print(env, replay, func(p printers.Options) error { return packageprinters.Replay(replay, p) })
	if err == nil && replay.Replayed.Error != "" {
		return &cli.ExitError{Code: cli.ExitFailed}
	}
	return err
}

func (o *replayOptions) replay(ctx context.Context, env *cli.Env, run report.RecordedRun) (*report.Replay, error) {
	values, err := readMapping(env, "--values", o.values)
	if err != nil {
		return nil, err
	}
	p, err := o.of.open(ctx, env)
	if err != nil {
		return nil, err
	}
	defer closePackage(env, p)
	schemas, findings := schema.Load(p.SettingsSchema, p.ValuesSchema)
	if err := bundle.AsError(findings); err != nil {
		return nil, err
	}
	set, l, err := o.hooks.load(ctx, env, &o.of, p)
	if err != nil {
		return nil, err
	}
	runner, err := o.hooks.newRunner(env, l)
	if err != nil {
		return nil, err
	}
	return recording.Replayer{
		Runner:  runner,
		Hooks:   set,
		Schemas: schemas,
		Values:  values,
		Output:  newProgressPrinter(env, run.Hook),
	}.Replay(ctx, run)
}
