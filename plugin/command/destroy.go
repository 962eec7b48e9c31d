package command

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/help"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/write"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

type destroyOptions struct {
	write   *write.Options
	noHooks bool
}

func newDestroy(env *cli.Env) *cobra.Command {
	o := &destroyOptions{write: write.NewOptions(state.OperationDestroy)}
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
PersistentVolumes, PVCs and the owners of PVCs need --prune-protected. Without it, a
created Namespace and the CRDs of a chart's crds/ stay, and the command still succeeds.

To destroy the objects of a tazuna.yaml, set ` + run.DestroyVariable + `=true.
You may also name manifests of the same project that the file doesn't list.
To destroy any other manifest by its record, run without a tazuna.yaml.

Exit codes: 0 done or nothing to do, 1 something failed, 3 refused.`,
		Example: fmt.Sprintf(`  # the objects of this directory's tazuna.yaml
  `+run.DestroyVariable+`=true %[1]s destroy

  # one manifest by its record alone, without a tazuna.yaml
  %[1]s destroy web`, env.Name),
		Args: options.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := o.Complete(cmd); err != nil {
				return err
			}
			if err := o.Validate(cmd); err != nil {
				return err
			}
			return o.Run(cmd.Context(), env)
		},
	}
	options.AddSourceFlags(cmd, &o.write.Run.Source)
	options.AddClusterOverrideFlags(cmd, &o.write.Run.Source) // for the deletion hooks of charts
	cmd.Flag("filename").Usage = "Path of the tazuna.yaml (default ./tazuna.yaml)"
	cmd.Flag("manifest").Usage = "Manifests to destroy"
	options.HideFlags(cmd, "kustomize", "recursive", "skip-crds", "allow-empty", "allow-empty-files") // accepted, so that scripts can use the same flags as for apply
	o.write.View.AddFlags(cmd)
	o.write.AddFlags(cmd)
	o.write.AddSelectFlags(cmd)
	f := flags.For(cmd)
	cli.AddDryRunFlag(cmd, &o.write.DryRun, "none", "Dry run: none, client (only show the deletions)")
	options.AddDeletionFlags(cmd, &o.write.Run.Plan)
	options.AddChangeNamespaceFlag(cmd, &o.write.Run.Plan)
	cli.AddFieldManagerFlag(cmd, &o.write.Run.Plan.FieldManager)
	f.BoolVar(&o.noHooks, "no-hooks", false, "Don't render charts or run their pre-delete and post-delete hooks",
		flags.Changes, flags.InShortHelp("destroy"))
	options.AddRecordNamespaceFlag(cmd, env)
	options.AcceptManifestArgument(cmd)
	help.Shorten(cmd)
	return cmd
}

// Complete sets the options that follow from the flags.
func (o *destroyOptions) Complete(cmd *cobra.Command) error {
	o.write.View.Table = !cmd.Flags().Changed("summary") // the content of deleted objects isn't useful
	return o.write.Complete()
}

// Validate checks the values of the flags.
func (o *destroyOptions) Validate(cmd *cobra.Command) error {
	if err := options.RefuseEmptyManifest(cmd, o.write.Run.Source); err != nil {
		return err
	}
	return o.write.Validate()
}

// Run plans, asks and deletes.
func (o *destroyOptions) Run(ctx context.Context, env *cli.Env) error {
	return o.write.Destroy(ctx, env, o.noHooks)
}
