package state

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/write"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

func newAdopt(env *cli.Env) *cobra.Command {
	o := write.NewOptions("state adopt")
	o.Wait = false // an adoption changes no values, so all objects stay ready
	o.Run.Plan.AdoptApplied = true
	var from run.Adoption
	cmd := &cobra.Command{
		Use:   "adopt MANIFEST --from kapp APP | helm RELEASE | applyset ID | kubectl",
		Short: "Record objects that another tool deployed, keeping their values",
		Long: `Finds the objects of a kapp app, a Helm release, an ApplySet or kubectl apply. It shows
them, asks, and adds them to the record of a manifest. It takes over the other tool's
fields, removes that tool's bookkeeping, and adds the record's label. Values and uids stay
unchanged. Fields changed since the tool's last apply are recorded with their live values.

It needs no files. The next apply compares the files with this record. It finds
apps, releases and kubectl's objects in the namespace of -n or the kubeconfig.`,
		Example: fmt.Sprintf(`  %[1]s state adopt web --from kapp web
  %[1]s state adopt ingress --from helm ingress-nginx -n ingress
  %[1]s state adopt legacy --from kubectl -l app=legacy`, env.Name),
		Args: options.WantArgs(cobra.RangeArgs(1, 2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			args = prependManifest(cmd, args)
			from.Manifest = args[0]
			if len(args) > 1 {
				from.Name = args[1]
			}
			if err := checkAdoption(from); err != nil {
				return err
			}
			if err := o.Complete(); err != nil {
				return err
			}
			if err := o.Validate(); err != nil {
				return err
			}
			return o.Start(cmd.Context(), env, func(loader *input.Loader) (run.Run, error) {
				return run.PlanAdoption(cmd.Context(), loader, o.Run, from)
			})
		},
	}
	o.View.AddFlags(cmd)
	o.View.PreferText(cmd)
	o.AddFlags(cmd)
	options.AddEnvironmentFlag(cmd, &o.Run.Source)
	f := flags.For(cmd)
	f.StringVar((*string)(&from.Tool), "from", "", "Tool that deployed the objects: kapp, helm, applyset or kubectl",
		flags.Common)
	f.StringVarP(&from.Selector, "selector", "l", "", "Label selector for --from kubectl", flags.Selection)
	cli.AddFieldManagerFlag(cmd, &o.Run.Plan.FieldManager)
	options.AddRecordNamespaceFlag(cmd, env)
	acceptManifestFlag(cmd)
	return cmd
}

// checkAdoption validates the arguments, which depend on the tool.
func checkAdoption(a run.Adoption) error {
	name, _, _ := strings.Cut(a.Manifest, "/")
	if err := config.CheckName(name); err != nil {
		return err
	}
	isKubectl := a.Tool == run.Kubectl
	switch {
	case !slices.Contains([]run.Tool{run.Kapp, run.Helm, run.ApplySet, run.Kubectl}, a.Tool):
		return fmt.Errorf("--from: wanted kapp, helm, applyset or kubectl, found %q", a.Tool)
	case isKubectl && a.Name != "":
		return fmt.Errorf("--from kubectl takes no name, found %q: use -l to select objects", a.Name)
	case !isKubectl && a.Selector != "":
		return fmt.Errorf("-l needs --from kubectl, found --from %q", a.Tool)
	case !isKubectl && a.Name == "":
		return fmt.Errorf("--from %s needs the name of the app, release or ApplySet to adopt", a.Tool)
	}
	return nil
}
