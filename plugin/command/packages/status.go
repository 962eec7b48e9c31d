package packages

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/objects"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/overview"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/remote"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/formats"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

// maxEvents is the maximum number of events in a status. "packages events" lists all
// of them.
const maxEvents = 10

type statusOptions struct {
	ask   askOptions
	watch watchOptions
}

func newStatus(env *cli.Env) *cobra.Command {
	o := &statusOptions{}
	cmd := &cobra.Command{
		Use:   "status NAME",
		Short: "Summarize the status of an application",
		Long: `Shows an application's state, message, tip, conditions, apply progress, task queue with
errors and retries, unmet requirements, hooks and latest events. If no controller
answers, the command reports that and omits the controller's data.

The conditions are the controller's detailed ones, such as Loaded and ManifestsApplied. If it
hasn't loaded the package or doesn't answer, they are those of the Application.

NAME is ` + nameUsage + `.`,
		Example: fmt.Sprintf(`  %[1]s packages status demo.shop
  %[1]s packages status shop -n demo --watch`, env.Name),
		Args:              oneArg(nameUsage),
		RunE:              func(cmd *cobra.Command, args []string) error { return o.run(cmd.Context(), env, args[0]) },
		ValidArgsFunction: completeApplications(env),
	}
	o.ask.addFlags(cmd, &report.Overview{})
	o.watch.addFlags(cmd, "something changes", 2*time.Second)
	return cmd
}

func (o *statusOptions) run(ctx context.Context, env *cli.Env, text string) error {
	name, err := instanceName(env, text)
	if err != nil {
		return err
	}
	if err := o.watch.validate(); err != nil {
		return err
	}
	return o.watch.run(ctx, env, o.ask.output.Value, func(ctx context.Context) (answer, error) {
		v, err := o.ask.overview(ctx, env, name)
		if err != nil {
			return answer{}, err
		}
		v.Events = v.Events[max(0, len(v.Events)-maxEvents):]
		shape, err := shapeOf(v)
		return answer{shape, func() error {
			return o.ask.print(env, v, func(p printers.Options) error { return packageprinters.Overview(v, p) })
		}}, err
	})
}

// shapeOf returns a text that only changes if the overview changes. It ignores
// durations.
func shapeOf(v *report.Overview) (string, error) {
	stable := *v
	stable.Age = ""
	stable.Queue = nil
	stable.Running = nil
	for _, t := range v.Queue {
		t.Enqueued = ""
		t.NextRetry = ""
		t.Attempts = 0
		if t.Running != nil {
			t.Running = &report.Activity{What: t.Running.What, LastLine: t.Running.LastLine}
		}
		stable.Queue = append(stable.Queue, t)
	}
	stable.LastRuns = map[string]report.LastRun{}
	for hook, run := range v.LastRuns {
		stable.LastRuns[hook] = report.LastRun{Error: run.Error} // hooks may run every minute, so only errors count
	}
	var b bytes.Buffer
	err := formats.Write(&b, "json", &stable)
	return b.String(), err
}

// overview collects all information about an application.
func (o *askOptions) overview(ctx context.Context, env *cli.Env, name string) (*report.Overview, error) {
	apps, app, err := o.findApplication(ctx, env, name)
	if err != nil {
		return nil, err
	}
	return o.collectOverview(ctx, env, apps, app), nil
}

func (o *askOptions) collectOverview(
	ctx context.Context, env *cli.Env, apps *objects.Applications, app *api.Application,
) *report.Overview {
	name := api.InstanceName(app.Namespace, app.Name)
	f := overview.Input{Application: app, IsDev: apps.IsDev()}
	var err error
	f.Events, err = apps.Events(ctx, app, env.Masker(false))
	if err != nil {
		f.Without = append(f.Without, "events: "+err.Error())
	}
	client, err := o.client(ctx, env, name)
	if err == nil {
		err = askController(ctx, client, name, &f)
	}
	if err != nil {
		f.Without = append(f.Without, err.Error())
		f.Unattended = remote.Finder{
			Client:          apps.Client,
			SystemNamespace: o.systemNamespace,
		}.Unattended(ctx, err, env.Clock.Now())
	}
	return overview.Of(f, env.Clock.Now())
}

// askController adds the information that only the controller has.
func askController(ctx context.Context, client debug.Client, name string, f *overview.Input) (err error) {
	var none *debug.NotHeldError
	f.Instance, err = client.Instance(ctx, name)
	if errors.As(err, &none) {
		return errors.New("steps, tasks and hooks: the controller has not loaded the application yet")
	}
	if err != nil {
		return err
	}
	f.Queues, err = client.Queues(ctx, name)
	if err != nil {
		return err
	}
	node, err := client.Node(ctx, name)
	if err == nil {
		f.Node = node
	}
	return nil // an application that isn't loaded has no node yet; its queue shows that
}

// completeApplications completes the names of the Applications in the cluster.
func completeApplications(env *cli.Env) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		apps, err := findApplications(cmd.Context(), env)
		if err != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		all, err := apps.List(cmd.Context(), env.Namespace())
		if err != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		var names []cobra.Completion
		for _, a := range all {
			names = append(names, api.InstanceName(a.Namespace, a.Name))
		}
		return names, cobra.ShellCompDirectiveNoFileComp
	}
}
