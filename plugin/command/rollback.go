package command

import (
	"context"
	"fmt"
	"strconv"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/help"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/options"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/write"
)

type rollbackOptions struct {
	write *write.Options
	back  run.RollbackOptions
}

func newRollback(env *cli.Env) *cobra.Command {
	o := &rollbackOptions{write: write.NewOptions(state.OperationRollback)}
	cmd := &cobra.Command{
		Use:     "rollback [MANIFEST] [REVISION]",
		GroupID: groupChange,
		Short:   "Return manifests to an earlier revision, without their files",
		Long: `Undoes what the revisions after an earlier one have changed. It shows that diff, asks,
and writes it like apply. The result is a new revision.

Without REVISION, it returns to the last good revision after a run that failed, was
interrupted or was undone. If that revision is still live, it does nothing. After a
good run, it returns to the good revision before. Right after a rollback, another one
needs REVISION.

Several manifests, such as api,web, are one plan in the order of their dependencies.
Each returns to its own revision, so they take no REVISION.

Edits by hand stay, unless the undone revisions changed the same field. Jobs stay too.
Objects that later revisions created are deleted. If one may hold data, the new objects
of its manifest stay. --prune deletes them too, and --prune=false keeps all.
CustomResourceDefinitions stay at their current version. No hooks run, and data isn't
restored. If secret values have changed, use --restore-secrets or --keep-current-secrets.

Exit codes: 0 done or nothing to do, 1 something failed, 3 something was refused, isn't
restored, or stays although it may have an effect.`,
		Example: fmt.Sprintf(`  # return to the last good revision
  %[1]s rollback shop

  # undo a run that has changed two manifests
  %[1]s rollback --manifest api,web

  # stop a pipeline that waits for a release with a wrong password, and undo it
  %[1]s rollback shop --interrupt --restore-secrets

  # show the changes back to revision 4, including all deletions
  %[1]s rollback shop 4 --prune --dry-run`, env.Name),
		Args: cobra.MatchAll(options.WantArgs(cobra.MaximumNArgs(2)), readRollbackArguments),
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
	o.addFlags(cmd)
	options.AddRecordNamespaceFlag(cmd, env)
	help.Shorten(cmd)
	return cmd
}

// Complete sets the options that follow from the flags.
func (o *rollbackOptions) Complete(cmd *cobra.Command) error {
	o.back.DeletesNew = !options.HasChosenPrune(cmd)
	return o.write.Complete()
}

// Validate checks the values of the flags.
func (o *rollbackOptions) Validate(cmd *cobra.Command) error {
	if err := options.RefuseEmptyManifest(cmd, o.write.Run.Source); err != nil {
		return err
	}
	if cmd.Flags().Changed("to") && o.back.To < 1 {
		return fmt.Errorf("--to: wanted the number of a revision, found %d", o.back.To)
	}
	return o.write.Validate()
}

// Run plans, asks and rolls back.
func (o *rollbackOptions) Run(ctx context.Context, env *cli.Env) error {
	return o.write.Start(ctx, env, func(loader *input.Loader) (run.Run, error) {
		return run.PlanRollback(ctx, loader, o.write.Run, o.back)
	})
}

func (o *rollbackOptions) addFlags(cmd *cobra.Command) {
	w := o.write
	options.AddRecordFlags(cmd, &w.Run.Source)
	w.View.AddFlags(cmd)
	options.AddPlanFlags(cmd, &w.Run.Plan)
	options.AddRemoveAddedFlag(cmd, &w.Run.Plan, "") // a rollback ignores the settings of a tazuna.yaml
	options.AddFailOnFlag(cmd, &w.Run.Plan.FailOn, "")
	w.AddUpdateFlags(cmd)
	w.AddFlags(cmd)
	w.AddSelectFlags(cmd)
	w.AddHistoryFlags(cmd)
	addRollbackFlags(cmd, &o.back)
}

// addRollbackFlags adds the flags that only rollback has, and adapts the shared ones.
func addRollbackFlags(cmd *cobra.Command, back *run.RollbackOptions) {
	f := flags.For(cmd)
	cmd.Flags().SetNormalizeFunc(acceptToRevision)
	f.IntVar(&back.To, "to", 0, "Revision to return to (default: the last good one)",
		flags.Common, flags.NotInUndo, flags.InShortHelp("rollback"))
	f.BoolVar(&back.Interrupts, "interrupt", false,
		"Stop a run that holds the lock, if it only waits for its objects to be ready",
		flags.Waiting, flags.NotInUndo, flags.InShortHelp("rollback"))
	f.BoolVar(&back.RestoreSecrets, "restore-secrets", false,
		"Also restore the secret values of the revision. Check first that they weren't revoked",
		flags.Changes, flags.NotInUndo, flags.InShortHelp("rollback"))
	f.BoolVar(&back.KeepSecrets, "keep-current-secrets", false,
		"Keep the secret values that differ from the revision, and roll back everything else",
		flags.Changes, flags.NotInUndo, flags.InShortHelp("rollback"))
	for name, usage := range map[string]string{
		"manifest": "Manifests to roll back", "environment": "Environment to roll back, if the manifest has several",
		"filename": "Path of a tazuna.yaml that selects and limits the context (default ./tazuna.yaml, if it exists)",
		"prune":    "Delete all recorded objects that the revision doesn't have, or none if false (default: those that are safe to delete)",
	} {
		cmd.Flag(name).Usage = usage
	}
	options.HideFlags(cmd, "tags", "refresh")
}

// readRollbackArguments reads [MANIFEST] [REVISION]. A single number is a revision if a flag or a file can
// name the manifest.
func readRollbackArguments(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	revision := args[len(args)-1]
	_, err := strconv.Atoi(revision)
	hasName := cmd.Flags().Changed("manifest") || cmd.Flags().Changed("filename") || !input.Source{}.IsEmpty()
	if len(args) == 1 && (err != nil || !hasName) {
		return options.SetFromArgument(cmd, "manifest", args[0])
	}
	if err != nil {
		return fmt.Errorf("wanted the number of a revision, found %q", revision)
	}
	if len(args) == 2 {
		if err := options.SetFromArgument(cmd, "manifest", args[0]); err != nil {
			return err
		}
	}
	if revision == "0" { // Helm's word for the previous revision
		return nil
	}
	return options.SetFromArgument(cmd, "to", revision)
}

// acceptToRevision reads --to-revision of "kubectl rollout undo" as --to.
func acceptToRevision(_ *pflag.FlagSet, name string) pflag.NormalizedName {
	if name == "to-revision" {
		return "to"
	}
	return pflag.NormalizedName(name)
}
