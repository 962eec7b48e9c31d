package command

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/releases"
)

func newDestroy(env *cli.Env) *cobra.Command {
	o := newWriteOptions(releases.OperationDestroy)
	var force, noHooks bool
	cmd := &cobra.Command{
		Use:     "destroy [-f FILE]",
		GroupID: groupChange,
		Short:   "Delete recorded objects in reverse order, then their records",
		Long: `Deletes the recorded objects of the manifests, dependents first, and waits for the
deletion. Each object must still have the uid that was read. Then the command removes
the records. It deletes no unrecorded objects. It renders only charts, for their
pre-delete and post-delete hooks.

An object isn't deleted if a Helm or kapp annotation keeps it, or if another record
lists it. The command drops it from this record. Namespaces, CustomResourceDefinitions,
PersistentVolumes and their claims need --prune-protected. Without it, a created Namespace
and the CRDs of a chart's crds/ stay, and the command still succeeds.

To destroy the objects of a tazuna.yaml, set ` + run.DestroyVariable + `=true.
You may also name manifests of the same project that the file doesn't list.
To destroy any other manifest by its record, run without a tazuna.yaml.

Exit codes: 0 done or nothing to do, 1 something failed, 3 refused.`,
		Example: fmt.Sprintf(`  # the objects of this directory's tazuna.yaml
  `+run.DestroyVariable+`=true %[1]s destroy

  # one manifest by its record alone, without a tazuna.yaml
  %[1]s destroy web`, env.Name),
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := refuseEmptyManifest(cmd, o.run.Source); err != nil {
				return err
			}
			if force {
				env.Note("note: --force is the original tool's name for --yes")
				o.run.Agreed = true
			}
			o.view.table = !cmd.Flags().Changed("summary") // the content of deleted objects isn't useful
			return o.destroy(cmd.Context(), env, noHooks)
		},
	}
	addSourceFlags(cmd, &o.run.Source)
	addClusterOverrideFlags(cmd, &o.run.Source) // for the deletion hooks of charts
	cmd.Flag("filename").Usage = "Path of the tazuna.yaml (default ./tazuna.yaml)"
	cmd.Flag("manifest").Usage = "Manifests to destroy"
	hideFlags(cmd, "kustomize", "recursive", "skip-crds", "allow-empty", "allow-empty-files") // accepted, so that scripts can use the same flags as for apply
	o.view.addFlags(cmd)
	o.addFlags(cmd)
	o.addSelectFlags(cmd)
	f := flags.For(cmd)
	cli.AddDryRunFlag(cmd, &o.dryRun, "none", "Dry run: none, client (only show the deletions)")
	addDeletionFlags(cmd, &o.run.Plan)
	addChangeNamespaceFlag(cmd, &o.run.Plan)
	cli.AddFieldManagerFlag(cmd, &o.run.Plan.FieldManager)
	f.BoolVar(&noHooks, "no-hooks", false, "Don't render charts or run their pre-delete and post-delete hooks",
		flags.Changes, flags.InShortHelp("destroy"))
	f.BoolVar(&force, "force", false, "Accepted for old scripts: the same as --yes", flags.Hidden)
	addRecordNamespaceFlag(cmd, env)
	acceptManifestArgument(cmd)
	shortenHelp(cmd)
	return cmd
}
