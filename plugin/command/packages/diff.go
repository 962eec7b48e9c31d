package packages

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
)

type diffOptions struct {
	ask     askOptions
	in      inputOptions
	version string
	view    PlanView
}

func newDiff(env *cli.Env, engine Engine) *cobra.Command {
	o := &diffOptions{view: engine.PlanView}
	cmd := &cobra.Command{
		Use:   "diff NAME [--version V] [--settings FILE]",
		Short: "Show what an apply or an upgrade of an application would change",
		Long: `The controller renders an application and compares it with the cluster, optionally with
another package version or other settings. It compares as "diff" does, with the rules for
packages. Hooks don't run: their current values are used, and a note reports this. Unmet
requirements of the version cause a warning. The command writes nothing.

The output has the effects of the change, and the fields that people added.
Notes report whether an upgrade is due. Until an upgrade, the objects keep changes
made by other users or controllers.

NAME is ` + nameUsage + `.

Exit codes: 0 no difference, 1 differences, 2 an error, 3 a finding of --fail-on.`,
		Example: fmt.Sprintf(`  # changes by others that the next upgrade reverts
  %[1]s packages diff demo.shop

  # an upgrade
  %[1]s packages diff demo.shop --version v1.3.0

  # other settings
  %[1]s packages diff demo.shop --settings shop.yaml`, env.Name),
		Args:              oneArg(nameUsage),
		RunE:              func(cmd *cobra.Command, args []string) error { return o.run(cmd.Context(), env, args[0]) },
		ValidArgsFunction: completeApplications(env),
	}
	o.ask.addControllerFlags(cmd)
	o.view.AddFlags(cmd)
	f := flags.For(cmd)
	f.StringVar(&o.version, "version", "", "Package version (default: the Application's version)", flags.Common)
	f.StringVar(&o.in.settings, "settings", "",
		"YAML or JSON file that replaces the Application's spec.settings; - is standard input", flags.Common)
	_ = cmd.MarkFlagFilename("settings", "yaml", "yml", "json") // only fails if the flag doesn't exist
	completeFlag(cmd, "version", completeVersions(env))
	return cmd
}

func (o *diffOptions) run(ctx context.Context, env *cli.Env, text string) error {
	if err := o.view.Validate(); err != nil {
		return o.view.Fail(err)
	}
	wanted := debug.Wanted{Version: o.version}
	var err error
	wanted.Settings, err = o.in.read(env)
	if err != nil {
		return o.view.Fail(err)
	}
	name, err := instanceName(env, text)
	if err != nil {
		return o.view.Fail(err)
	}
	o.ask.secrets = o.view.Unmasked()
	client, err := o.ask.client(ctx, env, name)
	if err != nil {
		return o.view.Fail(err)
	}
	r, err := client.Diff(ctx, name, wanted, o.view.Whole())
	if err != nil {
		return o.view.Fail(explainNotLoaded(ctx, env, name, err))
	}
	return o.view.Show(ctx, r)
}

// completeVersions completes the versions of the application's package.
func completeVersions(env *cli.Env) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if len(args) == 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		versions, err := versionsOf(cmd.Context(), env, args[0])
		if err != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return versions, cobra.ShellCompDirectiveNoFileComp
	}
}

// versionsOf lists the versions of an application's package in its repository.
func versionsOf(ctx context.Context, env *cli.Env, text string) ([]string, error) {
	apps, app, err := new(askOptions).findApplication(ctx, env, text)
	if err != nil {
		return nil, err
	}
	m, err := apps.Client.Mapping(ctx, schema.GroupKind{
		Group: api.Group,
		Kind:  api.KindApplicationPackageVersion,
	}, api.GroupVersion().Version)
	if err != nil {
		return nil, err
	}
	selector := fmt.Sprintf("%s=%s,%s=%s",
		api.LabelPackage, app.Spec.PackageName, api.LabelRepository, app.Repository())
	found, err := apps.Client.List(ctx, m, cluster.ListOptions{LabelSelector: selector})
	if err != nil {
		return nil, err
	}
	var versions []string
	for _, u := range found {
		version, _, _ := unstructured.NestedString(u.Object, "spec", "packageVersion")
		versions = append(versions, version)
	}
	return versions, nil
}
