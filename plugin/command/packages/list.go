package packages

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/overview"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/remote"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

func newList(env *cli.Env) *cobra.Command {
	all := false
	o := &askOptions{}
	cmd := &cobra.Command{
		Use:     "list",
		Aliases: []string{"ls"},
		Short:   "List the applications of a namespace or of the cluster",
		Long: `Lists Applications: package, desired and installed version, and state. If a controller
answers, it also lists running hooks and warnings.`,
		Example: fmt.Sprintf("  %[1]s packages list -A", env.Name),
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return o.list(cmd.Context(), env, all) },
	}
	flags.For(cmd).BoolVarP(&all, "all-namespaces", "A", false, "List in all namespaces", flags.Selection)
	o.output.AddFlag(cmd, &report.Applications{})
	o.addControllerFlags(cmd)
	return cmd
}

func (o *askOptions) list(ctx context.Context, env *cli.Env, all bool) error {
	apps, err := findApplications(ctx, env)
	if err != nil {
		return err
	}
	namespace, _ := apps.Client.Namespace()
	if all {
		namespace = ""
	}
	found, err := apps.List(ctx, namespace)
	if err != nil {
		return err
	}
	lines := &report.Applications{Items: []report.ApplicationLine{}}
	instances, queues, err := o.instancesAndQueues(ctx, env)
	if err != nil && len(found) > 0 {
		why := (remote.Finder{
			Client:          apps.Client,
			SystemNamespace: o.systemNamespace,
		}).Unattended(ctx, err, env.Clock.Now())
		if why != "" {
			env.Warn(why)
		} else if o.given() {
			env.Warn("running hooks aren't shown: " + err.Error())
		}
	}
	for _, a := range found {
		f := overview.Input{
			Application: a,
			Queues:      queues,
			Instance:    new(instances[api.InstanceName(a.Namespace, a.Name)]),
		}
		lines.Items = append(lines.Items, overview.Line(f, env.Clock.Now()))
	}
	return env.PrintResult(o.output, lines, func(p printers.Options) error {
		return packageprinters.Applications(lines, p)
	})
}

// optionalTimeout is the timeout for requests whose responses only add detail to the output.
const optionalTimeout = 5 * time.Second

// instancesAndQueues returns the applications and queues of the controller. It doesn't ask
// Deckhouse, which reports neither running hooks nor warnings.
func (o *askOptions) instancesAndQueues(
	ctx context.Context, env *cli.Env,
) (map[string]report.Instance, *report.Queues, error) {
	ctx, cancel := context.WithTimeout(ctx, optionalTimeout)
	defer cancel()
	transport, err := o.transport(ctx, env)
	_, deckhouse := transport.(remote.Platform)
	if err != nil {
		return nil, nil, err
	}
	if deckhouse {
		return nil, nil, nil
	}
	client := debug.Client{Transport: transport, Masker: env.Masker(false)}
	all, err := client.Instances(ctx)
	if err != nil {
		return nil, nil, err
	}
	queues, err := client.Queues(ctx, "")
	return all.Apps, queues, err
}
