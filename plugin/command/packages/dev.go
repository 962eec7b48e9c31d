package packages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/author/edits"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/instance"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/runtime"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/serve"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/objects"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

// devRemoval is the timeout for removing the test instance.
const devRemoval = 2 * time.Minute

// devCrashInterval is the time between two looks at the Pods of an instance that isn't ready.
const devCrashInterval = 2 * time.Second

type devOptions struct {
	lint lintOptions
	keep bool

	sources  string
	instance hook.Instance
	findings []report.Finding // findings of the previous save
	copies   []string         // of the sources, the newest last
}

func newDev(env *cli.Env) *cobra.Command {
	o := &devOptions{}
	cmd := &cobra.Command{
		Use:   "dev DIR -n NAMESPACE",
		Short: "Lint and apply a package on every save",
		Long: `Installs a test instance of the package in DIR, and updates it whenever a file is saved.
A save with lint errors isn't applied. Hooks run on this machine and see the cluster.
The command needs no controller. Ctrl-C removes the instance.
If a container crashes, the command prints the end of its masked log.

In a second terminal, dump, queue, snapshots, render, values, explain, status, logs and
"hooks replay" answer for the instance, as NAMESPACE.INSTANCE.

It ignores the package's requirements, and each save resets the values of hooks. It doesn't
work in a cluster that protects the objects of applications (--protect). A controller leaves
the instance alone. To remove a kept instance, run the command again and press Ctrl-C.`,
		Example:           fmt.Sprintf("  %s packages dev ./shop -n sandbox --settings settings.yaml", env.Name),
		Args:              oneArg("DIR"),
		ValidArgsFunction: completeDirectory,
		RunE: func(cmd *cobra.Command, args []string) error {
			o.sources = args[0]
			o.lint.sources = args[0]
			return runSupervised(cmd.Context(), env, o.run)
		},
	}
	o.lint.of.addInstanceFlag(cmd)
	o.lint.in.addSettingsFlag(cmd)
	o.lint.platform.addFlags(cmd)
	o.lint.hooks.addFlags(cmd)
	o.lint.hooks.addTimeout(cmd)
	cmd.Flags().Lookup("kube-version").Usage = "Kubernetes version that templates see during lint"
	cmd.Flags().BoolVar(&o.keep, "keep", false, "Keep the instance in the cluster on exit")
	return cmd
}

func (o *devOptions) run(ctx context.Context, env *cli.Env) (err error) {
	if env.Namespace() == "" {
		return errors.New("dev applies without confirmation: use -n to set the namespace of the test instance")
	}
	if o.lint.in.settings == "-" || o.lint.platform.file == "-" {
		return errors.New("dev reads its files again on every save, so it can't use standard input")
	}
	if _, err := os.ReadDir(o.sources); err != nil {
		return err
	}
	loader, err := o.lint.hooks.loader(env, &o.lint.of)
	if err != nil {
		return err
	}
	o.instance = loader.Instance
	client, err := env.Connect()
	if err != nil {
		return err
	}
	if err := objects.CheckNamespace(ctx, client, o.instance.Namespace); err != nil {
		return err
	}
	if err := objects.CheckFree(ctx, client, o.instance.Namespace, o.instance.Name); err != nil {
		return err
	}
	sockets, err := locateDevSockets(env)
	if err != nil {
		return err
	}
	if len(sockets.Find(ctx, o.instance.String())) > 0 {
		return fmt.Errorf(`another "packages dev" runs the instance %s: stop it, or choose another --instance`,
			o.instance)
	}
	dir, err := os.MkdirTemp("", "tazuna-dev-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	lines := journal.New(journal.Limits{})
	limits := newLimitOptions()
	env.Note("Watching %s for the instance %s in context %s. Press Ctrl-C to stop.",
		o.sources, o.instance, client.Context().Context)
	return serve.RunGuest(ctx, serve.Options{
		Client:     client,
		Dir:        dir,
		Namespaces: []string{o.instance.Namespace},
		Render:     limits.renderer(),
		Masker:     env.Masker(false),
		Log:        slog.New(lines.Handler(slog.DiscardHandler)),
		Lines:      lines,
		Socket:     sockets.Path(o.instance.String()),
		Hooks:      instance.HookOptions{Namespaces: loader.Namespaces, Env: loader.Env, Limits: loader.Limits},
	}, env.Warn, func(g *serve.Guest) error { return o.watch(ctx, env, client, g) })
}

// watch applies every save until ctx ends, and then removes the instance.
func (o *devOptions) watch(ctx context.Context, env *cli.Env, client *cluster.Client, g *serve.Guest) error {
	var printing sync.WaitGroup
	defer printing.Wait()
	after, stop := context.WithCancel(context.WithoutCancel(ctx))
	defer stop()
	printing.Go(func() {
		for page, name := (journal.Page{}), o.instance.String(); after.Err() == nil; {
			page = g.Lines.Follow(after, name, journal.Query{After: page.Next})
			if err := printTimeline(env, debug.MaskLogs(g, name, page)); err != nil {
				env.Warn(err.Error())
			}
		}
	})
	printing.Go(func() { o.reportCrashes(after, env, client, g) })
	edits.Watch(ctx, func() {
		err := o.apply(ctx, env, g)
		if err != nil && ctx.Err() == nil {
			env.Note("Not applied: %v", err)
		}
	}, slices.DeleteFunc([]string{o.sources, o.lint.in.settings, o.lint.platform.file}, func(path string) bool {
		return path == ""
	})...)
	if o.keep {
		return nil
	}
	within, cancel := context.WithTimeout(after, devRemoval)
	defer cancel()
	if err := objects.CheckFree(within, client, o.instance.Namespace, o.instance.Name); err != nil {
		return fmt.Errorf("the instance %s stays, because a controller may run it now: %w", o.instance, err)
	}
	if err := g.Uninstall(within, o.instance.Namespace, o.instance.Name); err != nil {
		return fmt.Errorf("remove the instance %s: %w", o.instance, err)
	}
	return nil
}

// reportCrashes adds the logs of crashed containers to the timeline, until ctx ends.
func (o *devOptions) reportCrashes(ctx context.Context, env *cli.Env, client *cluster.Client, g *serve.Guest) {
	name := o.instance.String()
	watcher := objects.CrashWatcher{Client: client, Namespace: o.instance.Namespace, Instance: o.instance.Name}
	var warning sync.Once
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if !g.MayHaveCrashed(name) {
			return
		}
		lines, err := watcher.ReadNewLogs(ctx, env.Masker(false).With(g.Hide(name).Secrets...))
		for _, line := range lines {
			g.Lines.Note(name, env.Clock.Now(), line)
		}
		if err != nil && ctx.Err() == nil {
			warning.Do(func() { env.Warn("the log of a crash may be missing: " + err.Error()) })
		}
	}, devCrashInterval)
}

// apply installs a copy of the sources, so that running hooks don't see later edits.
func (o *devOptions) apply(ctx context.Context, env *cli.Env, g *serve.Guest) (err error) {
	o.lint.of.bundle, err = os.MkdirTemp(g.Dir, "sources-")
	if err != nil {
		return err
	}
	dir := o.lint.of.bundle
	if err = edits.Copy(o.sources, dir); err == nil {
		err = o.check(ctx, env)
	}
	if err == nil {
		err = o.install(ctx, env, g)
	}
	if err != nil {
		return errors.Join(err, os.RemoveAll(dir))
	}
	o.copies = append(o.copies, dir)
	if len(o.copies) > 3 { // the last ones may still be loaded
		err = os.RemoveAll(o.copies[0])
		o.copies = o.copies[1:]
	}
	return err
}

// check lints the package. It doesn't repeat unchanged warnings.
func (o *devOptions) check(ctx context.Context, env *cli.Env) error {
	found, err := o.lint.inspect(ctx, env)
	if err != nil {
		return err
	}
	if found.Errors > 0 || !slices.Equal(found.Items, o.findings) {
		err = env.PrintResult(cli.Output{}, found, func(to printers.Options) error {
			return packageprinters.Findings(found, to)
		})
	}
	o.findings = found.Items
	if found.Errors > 0 {
		return errors.New("the package has lint errors")
	}
	return err
}

func (o *devOptions) install(ctx context.Context, env *cli.Env, g *serve.Guest) error {
	p, _, err := o.lint.open(ctx, env)
	if err != nil {
		return err
	}
	defer closePackage(env, p)
	prepared, err := o.lint.in.prepare(ctx, env, p)
	if err != nil {
		return err
	}
	request, err := o.lint.platform.request(env, &o.lint.of)
	if err != nil {
		return err
	}
	g.SetPlatform(runtime.Platform{Values: request.Platform})
	return g.Install(runtime.Desired{
		Namespace: o.instance.Namespace,
		Name:      o.instance.Name,
		Package:   p.Definition.Name,
		Version:   cmp.Or(p.Definition.Version, "dev"),
		Registry:  api.RegistrySpec{Repo: request.Registry.Repository},
		Settings:  prepared.Settings,
	}, o.lint.of.bundle)
}
