package options

import (
	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
)

// AddDeletionFlags adds the flags that override the guards of deletions.
func AddDeletionFlags(cmd *cobra.Command, p *planner.Policy) {
	flags.For(cmd).BoolVar(&p.PruneProtected, "prune-protected", false,
		"Allow the deletion of Namespaces, CustomResourceDefinitions, PersistentVolumes and PVCs",
		flags.Deletion, flags.NotInHelmDiff, flags.SavedInPlan, flags.KeptInUndo, flags.InShortHelp("destroy"))
	flags.For(cmd).BoolVar(&p.PruneDependents, "prune-dependents", false,
		"Delete an object even if Kubernetes then also deletes objects that are still in your files, or that have a keep annotation",
		flags.Deletion, flags.NotInHelmDiff, flags.SavedInPlan, flags.KeptInUndo)
}

// AddPlanFlags adds the flags that decide what a plan may change.
func AddPlanFlags(cmd *cobra.Command, p *planner.Policy) {
	f := flags.For(cmd)
	f.BoolVar(&p.ForceConflicts, "force-conflicts", false, "Overwrite conflicting fields of other managers",
		flags.Changes, flags.SavedInPlan, flags.KeptInUndo, flags.InShortHelp("rollback"))
	f.BoolVar(&p.Recreate, "recreate", false,
		"Replace objects whose update the server refuses; never PersistentVolumes, PVCs, StatefulSets, Namespaces and CustomResourceDefinitions",
		flags.Changes, flags.NotInHelmDiff, flags.SavedInPlan, flags.KeptInUndo)
	f.BoolVar(&p.Prune, "prune", false, "Delete all recorded objects that are no longer in the files. By default, apply only deletes those that a chart has just dropped, and false keeps those too",
		flags.Common, flags.NotInHelmDiff, flags.SavedInPlan, flags.NotInUndo, flags.InShortHelp("apply", "plan", "diff", "rollback"),
		flags.Briefly("Delete recorded objects that are no longer in the files"))
	AddDeletionFlags(cmd, p)
	f.BoolVar(&p.Refresh, "refresh", false, "Ignore cached results, and compare every object again",
		flags.Input, flags.NotInPlan, flags.NotInUndo)
	f.BoolVar(&p.AdoptApplied, "adopt", false,
		"Take over the fields that another deployer has applied, such as Argo CD, Flux, Terraform or another release of Helm",
		flags.Changes, flags.NotInHelmDiff, flags.SavedInPlan, flags.KeptInUndo)
	f.BoolVar(&p.DropKappLabels, "drop-kapp-labels", false,
		"Remove kapp's labels from selectors, Pod templates and PVC templates instead of keeping them",
		flags.Changes, flags.NotInHelmDiff, flags.SavedInPlan, flags.KeptInUndo)
	cli.AddFieldManagerFlag(cmd, &p.FieldManager)
}

// HasChosenPrune reports whether the user, or a saved plan, has given --prune or --prune=false.
func HasChosenPrune(cmd *cobra.Command) bool { return cmd.Flags().Changed("prune") }

// AddChangeNamespaceFlag adds --change-namespace.
func AddChangeNamespaceFlag(cmd *cobra.Command, o *planner.Policy) {
	flags.For(cmd).BoolVar(&o.ChangeNamespace, changeNamespaceFlag, false,
		"Allow a move to another namespace. Delete the objects in the old one, even if another installation or environment may use them",
		flags.Deletion, flags.NotInHelmDiff, flags.SavedInPlan, flags.NotInUndo)
}

const changeNamespaceFlag = "change-namespace"
