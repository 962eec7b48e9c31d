package packages

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

func newHistory(env *cli.Env) *cobra.Command {
	var output cli.Output
	cmd := &cobra.Command{
		Use:   "history NAME",
		Short: "List the revisions of an application",
		Long: `Lists the last ten applies of an application with version, time and result, and prints the
command that sets the earlier version. It reads the release's Secrets, and needs no controller.
It doesn't verify their signatures. A version that changed no object has no revision.

NAME is ` + nameUsage + `.`,
		Example:           fmt.Sprintf("  %s packages history demo.shop", env.Name),
		Args:              oneArg(nameUsage),
		ValidArgsFunction: completeApplications(env),
		RunE: func(cmd *cobra.Command, args []string) error {
			apps, app, err := new(askOptions).findApplication(cmd.Context(), env, args[0])
			if err != nil {
				return err
			}
			revisions, err := (&release.Service{Cluster: apps.Client}).ListRevisions(cmd.Context(), app.Namespace, app.Name)
			if err != nil {
				return err
			}
			h := describeHistory(app, revisions, env.Commands())
			if apps.IsDev() { // there is no Application to patch
				h.EarlierVersion = ""
				h.Command = ""
			}
			return env.PrintResult(output, h, h.Print)
		},
	}
	output.AddFlag(cmd, &packageprinters.History{})
	return cmd
}

func describeHistory(
	app *api.Application, revisions []*release.Revision, commands shell.Builder,
) *packageprinters.History {
	h := &packageprinters.History{
		Name:          api.InstanceName(app.Namespace, app.Name),
		Items:         []packageprinters.Revision{},
		UpdatesItself: app.Spec.Update.Automatic(),
	}
	for _, r := range revisions {
		h.Items = append(h.Items, packageprinters.Revision{
			Number:  r.Number,
			Version: r.Version,
			Time:    r.Last,
			Result:  string(r.Status),
		})
		wasDeployed := r.Deployed() || r.Status == "superseded"
		if wasDeployed && r.Package == app.Spec.PackageName && kinds.IsHigherVersion(app.TargetVersion(), r.Version) {
			h.EarlierVersion = r.Version
		}
	}
	if h.EarlierVersion == "" {
		return h
	}
	spec := fmt.Sprintf(`"packageVersion":%q`, h.EarlierVersion)
	if h.UpdatesItself {
		spec += fmt.Sprintf(`,"update":{"mode":%q}`, api.UpdateManual)
	}
	h.Command = commands.Kubectl("patch", "applications."+api.Group, app.Name, "-n", app.Namespace,
		"--type", "merge", "-p", `{"spec":{`+spec+`}}`)
	return h
}
