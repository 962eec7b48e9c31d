package packages

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/remote"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/recording"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

type replayOptions struct {
	ask    askOptions
	of     packageOptions
	hooks  hookOptions
	values string
	// hasBundleFlag is false if the package is the current directory by default.
	hasBundleFlag bool
	// choosesDebugger starts the debugger for the language of the hook. It needs hooks.debug.
	choosesDebugger bool

	// name is the application, and client asks its controller.
	name   string
	client debug.Client
}

func newHooksReplay(env *cli.Env) *cobra.Command {
	o := &replayOptions{}
	cmd := &cobra.Command{
		Use:   "replay NAME [RUN|HOOK] [--bundle PACKAGE]",
		Short: "Repeat a recorded hook run on this machine, and compare the results",
		Long: `Runs a hook from your sources with the input of a recorded run, and prints how the result differs.
RUN defaults to the last failed run, or else the last run. The operations of the hook aren't applied.
The exit code is 1 if the hook fails or panics. If the program of Go hooks is missing or older than
its sources, the command builds it outside the package.

Deckhouse records no runs, so the hook gets the present values and snapshots there. HOOK is an ID
from "packages dump". It defaults to the hook that fails, or to the only one.

` + debugHelp + `

Secrets are stand-ins, except for those in --values. With Deckhouse, so are all strings in settings
and values. --show-secrets gives the hook the values that they have now. A comparison with a
recording stays masked.

NAME is ` + nameUsage + `.`,
		Example:           fmt.Sprintf("  %s packages hooks replay demo.shop --bundle ./shop", env.Name),
		Args:              cobra.RangeArgs(1, 2),
		ValidArgsFunction: completeApplications(env),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.hasBundleFlag = cmd.Flags().Changed("bundle")
			return o.run(cmd.Context(), env, args)
		},
	}
	o.ask.addControllerFlags(cmd)
	o.of.addPackageFlags(cmd)
	o.hooks.addFlags(cmd)
	o.hooks.addTimeout(cmd)
	o.hooks.addDebugFlag(cmd)
	flags.For(cmd).StringVar(&o.values, "values", "", "File with values that replace recorded values and stand-ins",
		flags.Input)
	flags.For(cmd).BoolVar(&o.ask.secrets, "show-secrets", false, showSecretsHelp, flags.Output)
	o.ask.output.AddFlag(cmd, &report.Replay{}, "text")
	return cmd
}

func (o *replayOptions) run(ctx context.Context, env *cli.Env, args []string) (err error) {
	o.name, o.client, err = o.ask.resolve(ctx, env, args[0])
	if err != nil {
		return err
	}
	o.of.namespace, o.of.instance, _ = api.SplitInstanceName(o.name)
	find := o.findRecordedRun
	if o.asksDeckhouse() {
		find = o.findPresentRun
	}
	run, err := find(ctx, env, args[1:])
	if err != nil {
		return err
	}
	if err := o.checkSources(ctx, env, args); err != nil {
		return err
	}
	built, err := o.buildOutdated(ctx, env, run.Hook)
	defer built.remove(env)
	if err != nil {
		return err
	}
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

func (o *replayOptions) asksDeckhouse() bool {
	_, isDeckhouse := o.client.Transport.(remote.Platform)
	return isDeckhouse
}

// findRecordedRun returns the run of the argument RUN, or else the last failed run, or else the last run.
func (o *replayOptions) findRecordedRun(ctx context.Context, env *cli.Env, args []string) (report.RecordedRun, error) {
	number, err := parseRunNumber(args)
	if err != nil {
		return report.RecordedRun{}, err
	}
	runs, err := readRuns(ctx, env, o.client, o.name, number)
	if err != nil {
		return report.RecordedRun{}, err
	}
	if len(runs.Items) == 0 {
		return report.RecordedRun{}, fmt.Errorf("the controller has no recorded hook run of %s", o.name)
	}
	slices.Reverse(runs.Items)
	failed := slices.IndexFunc(runs.Items, func(r report.RecordedRun) bool { return r.Result.Failure() != "" })
	return runs.Items[max(0, failed)], nil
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
	runner, err := o.hooks.newRunner(env, l, o.ask.secrets)
	if err != nil {
		return nil, err
	}
	replayer := recording.Replayer{
		Runner:  runner,
		Hooks:   set,
		Schemas: schemas,
		Values:  values,
		Output:  newProgressPrinter(env, run.Hook),
	}
	return o.start(ctx, env, replayer, run)
}

// start adds the parts of a replay that depend on its hook, and runs it.
func (o *replayOptions) start(
	ctx context.Context, env *cli.Env, replayer recording.Replayer, run report.RecordedRun,
) (*report.Replay, error) {
	h, err := replayer.FindHook(run.Hook)
	if err != nil {
		return nil, err
	}
	if o.choosesDebugger {
		tool, err := hook.FindDebugTool(h, replayer.Runner.Env)
		if err != nil {
			return nil, err
		}
		replayer.Runner.Debugger.Command = tool.Command
		env.Note("%s", tool.Advice)
	}
	if !run.IsPresent && !o.ask.secrets {
		return replayer.Replay(ctx, run)
	}
	present, err := o.readPresent(ctx, h)
	if err != nil {
		return nil, explainNotLoaded(ctx, env, o.name, err)
	}
	if o.ask.secrets {
		replayer.Secrets = &present
	}
	if run.IsPresent {
		run, err = replayer.ComposeRun(ctx, h, present)
		if err != nil {
			return nil, err
		}
	}
	return replayer.Replay(ctx, run)
}
