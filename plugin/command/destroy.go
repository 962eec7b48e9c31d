package command

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run"
)

func newDestroy(env *Env) *cobra.Command {
	o := newWriteOptions("destroy")
	var force, noHooks bool
	cmd := &cobra.Command{
		Use:   "destroy [-f FILE] [--manifest NAME]",
		Short: "Delete what the records list, in reverse order, and then the records",
		Long: `Deletes the objects that the records of the manifests list: what depends on others
first, each with the uid that was seen, and waits until they are gone. Then the
records are removed. What isn't recorded is not deleted: only charts are rendered, for
their hooks before and after the deletion.

Objects that are kept (annotations of Helm and kapp) stay and leave the record, and so
does what another record lists. Namespaces, CustomResourceDefinitions,
PersistentVolumes and their claims need --prune-protected.

A tazuna.yaml is destroyed only with ` + run.DestroyVariable + `=true in the environment.
Of manifests that it doesn't name, --manifest may name those that are of its project;
others are destroyed by their record alone, where there is no tazuna.yaml.

Exit codes: 0 done or nothing to do, 1 something failed, 3 refused.`,
		Example: fmt.Sprintf(`  # what the tazuna.yaml of this directory installed
  `+run.DestroyVariable+`=true %[1]s destroy

  # one manifest by its record alone, where there is no tazuna.yaml
  %[1]s destroy --manifest web`, env.Name),
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if force {
				env.note("note: --force is the original tool's word for --yes")
				o.run.Agreed = true
			}
			o.view.table = !cmd.Flags().Changed("summary") // the content of deleted objects isn't useful
			return o.destroy(cmd.Context(), env, noHooks)
		},
	}
	addSourceFlags(cmd, o.run.Source)
	hideFlags(cmd, "kustomize", "recursive", "allow-empty", "allow-empty-files") // accepted, so that scripts can use the same flags as for apply
	o.view.addFlags(cmd)
	o.addFlags(cmd)
	o.addSelectFlags(cmd)
	f := cmd.Flags()
	f.StringVar(&o.dryRun, "dry-run", "none", "none, or client: only show what would be deleted")
	f.BoolVar(&o.run.Plan.Policy.PruneProtected, "prune-protected", false, "Delete Namespaces, CustomResourceDefinitions, PersistentVolumes and their claims too")
	f.BoolVar(&o.run.Plan.Policy.PruneDependents, "prune-dependents", false, pruneDependentsHelp)
	f.StringVar(&o.run.Plan.Policy.FieldManager, "field-manager", "tazuna", "The field manager of our server-side applies")
	f.BoolVar(&noHooks, "no-hooks", false, "Don't render charts, and run none of their hooks before and after the deletion")
	f.BoolVar(&force, "force", false, "Accepted for old scripts: the same as --yes")
	hideFlags(cmd, "force")
	return cmd
}
