package packages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/offline"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/trial"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/source"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/render/values"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report/hooklog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

const hooksHelp = `A hook program is an executable under hooks/. The controller calls it with:

  hook config     print the hooks of this file and their bindings
  hook run INDEX  run one hook
  hook check      validate the settings in SETTINGS_PATH (has_settings_check)
  hook ready      report readiness (readiness), after each apply and by
                  default every 15 s. An error makes the application Degraded

The last two run only if the configuration has the key in parentheses. Deckhouse also calls
"hook list", and skips a program that doesn't print "Found N items".

A run gets APPLICATION_NAME, APPLICATION_NAMESPACE, MODULE_NAME, LOG_LEVEL and the files
that the reference lists. Its binding context is a list such as:

  [{"binding": "beforeHelm", "snapshots": {"pods": [{"filterResult": "a"}]}}]

Entries also have "object", unless keepFullObjectsInMemory is false. A kind that the cluster
doesn't serve has no objects. A crontab with six fields begins with the seconds.
settings.executionMinInterval and executionBurst delay events and schedules, but no stage.

KUBERNETES_PATCH_PATH takes documents such as {operation: CreateOrUpdate, object: ...}.
The other operations are Create, CreateIfNotExists, Delete, DeleteInBackground,
DeleteNonCascading, MergePatch, JSONPatch and JQPatch. Names get the prefix d8a-INSTANCE-.
METRICS_PATH is checked, but the controller doesn't serve these metrics. Settings are
read-only. Invalid output fails the run before any of it takes effect. Values of up to
128 KiB survive a restart of the controller. A new version of the package resets them.

Programs built with Deckhouse's module-sdk work unchanged. Register an ApplicationHookConfig,
and keep /hooks/ in the source path, or the SDK panics. Don't use app.WithReadiness: it needs
a Module object, so the application never becomes ready. Hooks of shell-operator, which
answer --config, work too, but Deckhouse ignores them.

Reference: ` + manual.PackageHooks

func newHooks(env *cli.Env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "hooks",
		Short: "List the hooks of a package, or try them out",
		Long:  hooksHelp,
		Args:  cobra.NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newHooksList(env), newHooksRun(env), newHooksRuns(env), newHooksReplay(env))
	return cmd
}

// hookOptions configure how hooks are run.
type hookOptions struct {
	namespaces string
	timeout    time.Duration
	debug      string
}

func (o *hookOptions) addFlags(cmd *cobra.Command) {
	f := flags.For(cmd)
	f.StringVar(&o.namespaces, "hook-namespaces", string(binding.Instance),
		"Namespaces that hooks may access: instance (the instance's namespace) or any", flags.Hooks)
	completeFlag(cmd, "hook-namespaces", cobra.FixedCompletions(
		[]string{string(binding.Instance), string(binding.Any)}, cobra.ShellCompDirectiveNoFileComp))
}

// addTimeout adds the time limit for hook runs. Loading hooks has its own limit.
func (o *hookOptions) addTimeout(cmd *cobra.Command) {
	flags.For(cmd).DurationVar(&o.timeout, "hook-timeout", hook.DefaultLimits().Run,
		"Time limit for one run of a hook; 0 is no limit", flags.Hooks)
}

func (o *hookOptions) rule() (binding.Rule, error) {
	rule := binding.Rule(o.namespaces)
	switch rule {
	case binding.Instance, binding.Any:
		return rule, nil
	}
	return "", fmt.Errorf("--hook-namespaces: wanted %s or %s, found %q", binding.Instance, binding.Any, o.namespaces)
}

func (o *hookOptions) limits() (hook.Limits, error) {
	l := hook.DefaultLimits()
	l.Run = o.timeout
	if o.timeout < 0 {
		return l, fmt.Errorf("--hook-timeout: wanted 0 or more, found %s", o.timeout)
	}
	return l, nil
}

func (o *hookOptions) loader(env *cli.Env, of *packageOptions) (hook.Loader, error) {
	instance, err := of.identity(env)
	if err != nil {
		return hook.Loader{}, err
	}
	rule, err := o.rule()
	if err != nil {
		return hook.Loader{}, err
	}
	limits, err := o.limits()
	return hook.Loader{
		Instance:   instance,
		Namespaces: rule,
		Kinds:      builder.Builtin{}.Namespaced,
		Env:        hook.BaseEnv(env.Environ()),
		Limits:     limits,
	}, err
}

// load loads the hooks of a package and prints warnings. If some hooks can't be loaded,
// it returns an error and a set with the others.
func (o *hookOptions) load(
	ctx context.Context, env *cli.Env, of *packageOptions, p *source.Package,
) (*hook.Set, hook.Loader, error) {
	loader, err := o.loader(env, of)
	if err != nil {
		return nil, loader, err
	}
	set, err := loader.Load(ctx, p.Dir)
	if set != nil {
		for _, w := range set.Warnings {
			env.Warn(w.String())
		}
	}
	return set, loader, err
}

type hooksListOptions struct {
	of     packageOptions
	hooks  hookOptions
	output cli.Output
}

func newHooksList(env *cli.Env) *cobra.Command {
	o := &hooksListOptions{}
	cmd := &cobra.Command{
		Use:   "list [--bundle PACKAGE]",
		Short: "List the hooks of a package and their triggers",
		Long: `Asks every program under hooks/ for its configuration and prints each hook's triggers.
Files that aren't hooks are listed with the reason. If a program can't be loaded,
the command lists the others and fails.`,
		Args: noArg,
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(cmd.Context(), env) },
	}
	o.of.addFlags(cmd)
	o.hooks.addFlags(cmd)
	o.output.AddFlag(cmd, &report.HookList{})
	return cmd
}

func (o *hooksListOptions) run(ctx context.Context, env *cli.Env) error {
	p, err := o.of.open(ctx, env)
	if err != nil {
		return err
	}
	defer closePackage(env, p)
	set, _, loadErr := o.hooks.load(ctx, env, &o.of, p)
	if set == nil {
		return loadErr
	}
	list := trial.List(p.Definition.Name, set)
	err = env.PrintResult(o.output, list, func(to printers.Options) error { return packageprinters.Hooks(list, to) })
	return errors.Join(err, loadErr)
}

type hooksRunOptions struct {
	of        packageOptions
	in        inputOptions
	hooks     hookOptions
	snapshots string
	binding   string
	values    string
	events    []string
	output    cli.Output
}

func newHooksRun(env *cli.Env) *cobra.Command {
	o := &hooksRunOptions{}
	cmd := &cobra.Command{
		Use:   "run [HOOK...] [--bundle PACKAGE] [--snapshots FILE] [--binding NAME]",
		Short: "Run the hooks of a package against files, and print what they would change",
		Long: `Runs hooks on the objects in a file, or on recorded snapshots. For each hook, it prints
the diff of the values and objects, the metrics and the output. Nothing is sent to a
cluster, but the hooks do run on this machine.

By default, all hooks run in the same order as in a cluster: synchronization, onStartup,
beforeHelm, afterHelm, then the readiness check. If a hook fails or panics, the command
stops with exit code 1. If the program of Go hooks is missing, the command builds it outside
the package, and fails if it can't.

HOOK is a file such as hooks/backup, or the ID of one hook in it (FILE:NAME:INDEX, see
"packages hooks list"). --binding selects a stage (also beforeDeleteHelm, afterDeleteHelm),
a schedule or a kubernetes binding by name.
The command ignores settings.executionMinInterval.

` + debugHelp + `
So stand-ins replace the secrets in its input, unless you use --show-secrets.`,
		Example: fmt.Sprintf(`  # all hooks, with the objects in a file
  %[1]s packages hooks run --snapshots examples/objects.yaml

  # one schedule of one hook
  %[1]s packages hooks run hooks/backup --binding nightly --snapshots objects.yaml`, env.Name),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              func(cmd *cobra.Command, args []string) error { return o.run(cmd.Context(), env, args) },
	}
	o.of.addFlags(cmd)
	o.in.addSettingsFlag(cmd)
	o.in.addSecretsFlag(cmd)
	o.hooks.addFlags(cmd)
	o.hooks.addTimeout(cmd)
	o.hooks.addDebugFlag(cmd)
	f := flags.For(cmd)
	f.StringVar(&o.snapshots, "snapshots", "",
		"File with Kubernetes objects, or with the output of \"packages snapshots\"; - is standard input (default: no objects)",
		flags.Input)
	f.StringVar(&o.binding, "binding", "", "Stage, schedule or kubernetes binding to run", flags.Input)
	f.StringVar(&o.values, "values", "", "File with values that earlier hooks have set", flags.Input)
	f.StringArrayVar(&o.events, "event", nil,
		"Simulate an event after the other runs: Added=FILE, Modified=FILE or Deleted=FILE; can be repeated", flags.Input)
	completeFlag(cmd, "binding", completeBinding)
	o.output.AddFlag(cmd, &report.HookRuns{})
	_ = cmd.MarkFlagFilename("snapshots", "yaml", "yml", "json") // only fails if the flag doesn't exist
	return cmd
}

func (o *hooksRunOptions) run(ctx context.Context, env *cli.Env, ids []string) error {
	i := slices.IndexFunc(ids, hasDefinition)
	if i >= 0 {
		return directoryError(ids[i])
	}
	events, err := o.readEvents(env)
	if err != nil {
		return err
	}
	built, err := o.buildMissing(ctx, env, ids)
	defer built.remove(env)
	if err != nil {
		return err
	}
	return o.runHooks(ctx, env, ids, events)
}

func (o *hooksRunOptions) runHooks(ctx context.Context, env *cli.Env, ids []string, events []offline.Event) error {
	p, err := o.of.open(ctx, env)
	if err != nil {
		return err
	}
	defer closePackage(env, p)
	prepared, err := o.in.prepare(ctx, env, p)
	if err != nil {
		return err
	}
	set, loader, err := o.hooks.load(ctx, env, &o.of, p)
	if err != nil {
		return err
	}
	phases, err := trial.Select(set, ids, o.binding)
	if err != nil {
		return err
	}
	hooks, err := o.trial(ctx, env, prepared, set, loader)
	if err != nil {
		return err
	}
	warnings, err := trial.CheckSettings(ctx, hooks.Runner, set, prepared.Settings)
	instance := render.Instance{Namespace: loader.Instance.Namespace, Name: loader.Instance.Name}
	masker := prepared.HideSettings(hooks.Masker, instance, nil)
	for _, w := range warnings {
		env.Warn(masker.Scrub(w))
	}
	if err != nil {
		return masker.ScrubError(err)
	}
	runs, err := hooks.Run(ctx, phases)
	if err == nil {
		err = hooks.Play(ctx, runs, events, trial.Selected(ids, o.binding))
	}
	if err != nil {
		return err
	}
	var readyErr error
	if len(ids) == 0 && o.binding == "" && !runs.Failed() {
		runs.Ready, readyErr = hooks.Ready(ctx, set)
	}
	if err := o.print(env, runs); err != nil {
		return err
	}
	if readyErr != nil {
		return cli.Exit(cli.ExitFailed, readyErr)
	}
	return nil
}

func (o *hooksRunOptions) readEvents(env *cli.Env) ([]offline.Event, error) {
	var all []offline.Event
	for _, text := range o.events {
		of, file, _ := strings.Cut(text, "=")
		known := []binding.Event{binding.Added, binding.Modified, binding.Deleted}
		if file == "" || !slices.Contains(known, binding.Event(of)) {
			return nil, fmt.Errorf("--event: wanted Added=FILE, Modified=FILE or Deleted=FILE, found %q", text)
		}
		data, err := readInput(env, "--event", file)
		if err != nil {
			return nil, err
		}
		events, err := offline.ReadEvents(binding.Event(of), data, file, cmp.Or(env.Namespace(), "default"))
		if err != nil {
			return nil, err
		}
		all = append(all, events...)
	}
	return all, nil
}

// newProgressPrinter returns a function that prints the lines of a slow hook to stderr. A fast hook
// prints nothing there, because its report follows at once.
func newProgressPrinter(env *cli.Env, id string) func(hook.Line) {
	slow := false
	return func(l hook.Line) {
		slow = slow || l.Early
		if slow {
			env.Note("%s   %s| %s", l.Time.UTC().Format(time.TimeOnly), id, hooklog.Format(l.Text))
		}
	}
}

// trial creates the simulated environment in which the hooks run.
func (o *hooksRunOptions) trial(
	ctx context.Context, env *cli.Env, p *render.Prepared, set *hook.Set, l hook.Loader,
) (*trial.Hooks, error) {
	var data []byte
	if o.snapshots != "" {
		var err error
		data, err = readInput(env, "--snapshots", o.snapshots)
		if err != nil {
			return nil, err
		}
	}
	cluster, err := offline.Load(ctx, set, data, o.snapshots, l.Instance.Namespace)
	if err != nil {
		return nil, err
	}
	given, err := readMapping(env, "--values", o.values)
	if err != nil {
		return nil, err
	}
	runner, err := o.hooks.newRunner(env, l, o.in.showSecrets)
	if err != nil {
		return nil, err
	}
	hooks := &trial.Hooks{
		Output:   func(id string) func(hook.Line) { return newProgressPrinter(env, id) },
		Given:    given,
		Package:  p.Bundle.Definition.Name,
		Runner:   runner,
		Cluster:  cluster,
		Settings: p.Settings,
		Values:   p.Values,
		Schemas:  p.Sources.Schemas,
		Guessed:  p.Guessed,
		Masker:   env.Masker(o.in.showSecrets),
	}
	hooks.CheckValues = func(values map[string]any) error {
		return p.Sources.Check(ctx, values, schema.Check{Old: hooks.Values})
	}
	if given != nil {
		if err := hooks.CheckValues(values.Merge(p.Values, given)); err != nil {
			return nil, fmt.Errorf("--values %s: %w", o.values, err)
		}
	}
	return hooks, nil
}

func (o *hooksRunOptions) print(env *cli.Env, runs *report.HookRuns) error {
	err := env.PrintResult(o.output, runs, func(to printers.Options) error {
		return packageprinters.HookRuns(runs, to)
	})
	if err != nil {
		return err
	}
	if !runs.Failed() {
		return nil
	}
	failed := 0
	for _, r := range runs.Runs {
		if r.Error != "" && !r.Allowed {
			failed++
		}
	}
	return cli.Exit(cli.ExitFailed, fmt.Errorf("%d of %d runs failed, %d were skipped",
		failed, len(runs.Runs)+len(runs.NotRun), len(runs.NotRun)))
}
