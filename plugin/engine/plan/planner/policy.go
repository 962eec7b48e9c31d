package planner

import (
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Policy has the user's choices about a plan.
type Policy struct {
	// FieldManager is the manager of our server-side applies.
	FieldManager string
	// ForceConflicts overwrites conflicting fields of other managers.
	ForceConflicts bool
	// Recreate replaces objects whose update the server refuses, except kinds that hold data or
	// other objects.
	Recreate bool
	// RecreateRuns is like Recreate, but only for Jobs and bare Pods.
	RecreateRuns bool
	// Prune deletes objects that were removed from the files. Otherwise they are listed as left
	// over.
	Prune bool
	// PrunesDropped is set unless the user has chosen with --prune. The caller then fills in Input.Dropped.
	PrunesDropped bool
	// PruneProtected and PruneDependents are those of deletion.Policy.
	PruneProtected, PruneDependents bool
	// NoWait is set if the run doesn't wait until objects are ready.
	NoWait bool
	// ChangeNamespace also deletes objects that -n moves, or that may belong to another environment.
	ChangeNamespace bool
	// DropKappLabels removes kapp's labels from selectors, Pod templates and claim templates. By
	// default they are kept.
	DropKappLabels bool
	// AdoptApplied also adopts the server-side applies of kubectl and Helm. From any other deployer, it adopts the
	// fields that the files set.
	AdoptApplied bool
	// RemoveAdded removes the fields that people added to recorded objects. It is nil if the user hasn't chosen.
	RemoveAdded *bool
	// RestartsStale is nil if the user hasn't chosen. The caller turns it into RuleList.Restarts.
	RestartsStale *bool
	// Rules has the default and user rules of kapp's configuration. It may be nil.
	Rules *rules.Config
	// Refresh compares every object, even if the record or the cache shows that it is unchanged.
	Refresh bool
	// Explain keeps a verdict for every path of the compared objects. It takes most of a large
	// plan's memory.
	Explain bool
	// WriteUnchanged also writes the compared objects that are unchanged.
	WriteUnchanged bool
	// DryRunCreates also asks the server about objects that don't exist yet. Without it,
	// they are only compared with the schema of their kind.
	DryRunCreates bool
	// IgnoreSchema skips the schema check.
	IgnoreSchema bool
	// Only selects the objects of the plan, and Except omits some of them.
	Only   report.Selection
	Except map[object.Ref]bool
	// MaxPrune refuses all deletions if their number exceeds the limit.
	MaxPrune prune.Limit
	// FailOn is that of the plan.
	FailOn failon.List
}

// PackagesFieldManager is the manager of the packages controller.
const PackagesFieldManager = "tazuna-packages"

// ManifestPolicy is the policy of a command without flags.
func ManifestPolicy() Policy { return Policy{FieldManager: plan.DefaultFieldManager} }

// adopts reports whether a manager's fields count as ours.
func (p *Planner) adopts(a compare.Author) bool {
	isKnownTool := p.RuleList.IsAdopted(a) || (p.AdoptApplied && a.IsServerSideTool())
	return !a.OnlyAdded && (isKnownTool || a.IsTaken)
}

// digest changes whenever the policy may judge an object differently.
func (p Policy) digest() string {
	rules := ""
	if p.Rules != nil {
		rules = p.Rules.Digest()
	}
	return fmt.Sprintf("%s %t %t %t %s", p.FieldManager, p.ForceConflicts, p.AdoptApplied, p.DropKappLabels, rules)
}
