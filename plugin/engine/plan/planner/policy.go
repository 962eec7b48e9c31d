package planner

import (
	"fmt"

	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Policy has all choices of the user about a plan. Manifests and packages share one planner and differ in
// their policies.
type Policy struct {
	// Actor is that of the plan.
	Actor plan.Actor
	// FieldManager is the manager of our server-side applies.
	FieldManager string
	// ForceConflicts overwrites conflicting fields of other managers.
	ForceConflicts bool
	// Recreate replaces objects whose update the server refuses, except kinds that hold data or
	// other objects.
	Recreate bool
	// RecreateRuns is like Recreate, but only for Jobs and bare Pods.
	RecreateRuns bool
	// KeepsHeadless leaves clusterIP: None in a Service whose files have dropped it, as Helm and Deckhouse do.
	// Otherwise the Service must be replaced to get an address.
	KeepsHeadless bool
	// GuardsSecretValues keeps or reports the values that others have written into a Secret, see secret_values.go.
	GuardsSecretValues bool
	// HasNoFlags is set if the user can't repeat the run with another flag.
	HasNoFlags bool
	// Replaceable has further objects of any kind that are replaced if the server refuses their update.
	Replaceable sets.Set[object.Ref]
	// Prune deletes objects that were removed from the files. Otherwise they are listed as left
	// over.
	Prune bool
	// PrunesDropped is set unless the user has chosen with --prune. The caller then fills in Input.Dropped.
	PrunesDropped bool
	// Spared has the objects that Prune leaves over, each with the reason.
	Spared map[object.Ref]string
	// Destroys says that the run deletes whole manifests.
	Destroys bool
	// Policy has the further choices about deletions.
	deletion.Policy
	// SparesClaim is that of deletion.Gate.
	SparesClaim func(claim map[string]any) bool
	// HandsOver plans the handovers of a run, see package handover. NoWait is set if the run doesn't wait until objects are ready.
	HandsOver, NoWait bool
	// DeletesGovernorsFirst is that of handover.Planner.
	DeletesGovernorsFirst bool
	// ChangeNamespace also deletes objects that -n moves, or that may belong to another environment.
	ChangeNamespace bool
	// DropKappLabels removes kapp's labels from selectors, Pod templates and claim templates. By
	// default they are kept.
	DropKappLabels bool
	// Adopted reports whether a manager is a tool that applied the same files earlier. Its fields
	// count as ours.
	Adopted func(compare.Author) bool
	// AdoptApplied also adopts the server-side applies of kubectl and Helm. From any other deployer, it adopts the
	// fields that the files set.
	AdoptApplied bool
	// FindAdded reports the fields that people added to recorded objects. RemoveAdded also removes
	// them. It is nil if the user hasn't chosen.
	FindAdded   bool
	RemoveAdded *bool
	// RestartsStale restarts the workloads that read a changed ConfigMap or Secret. It is nil if the user hasn't chosen.
	RestartsStale *bool
	// Rules has the default and user rules of kapp's configuration. It may be nil.
	Rules *rules.Config
	// Guards protect objects from pruning. If it is nil, prune.DefaultFilters is used.
	Guards []prune.Filter
	// Strategies reads the strategy from an object's annotations. If it is nil, rules.StrategyOf is
	// used. An error fails only that object.
	Strategies func(body map[string]any) (rules.Strategy, error)
	// Foreign returns why a compared object must not be written because it has another owner,
	// or "". It may be nil.
	Foreign func(o *plan.Object) string
	// Selector is a label selector that the objects have once they are applied. If it is set, the
	// planner never lists other objects of their kinds, and reads each missing object by name.
	Selector string
	// Excluded paths are only compared between the desired and last-applied object.
	Excluded []fieldpath.Path
	// Refresh compares every object, even if the record or the cache shows that it is unchanged.
	Refresh bool
	// Explain keeps a verdict for every path of the compared objects. It takes most of a large
	// plan's memory.
	Explain bool
	// WriteUnchanged also writes the compared objects that are unchanged.
	WriteUnchanged bool
	// SyncsHashes updates an entry even if the files have only changed values that rules keep from the cluster.
	SyncsHashes bool
	// DryRunCreates also asks the server about objects that don't exist yet. Without it,
	// they are only compared with the schema of their kind.
	DryRunCreates bool
	// DryRunCreatesWithUpdates is DryRunCreates for a run that also changes existing objects.
	DryRunCreatesWithUpdates bool
	// IsWhole is set for a run that writes nothing if a creation or an update is refused.
	IsWhole bool
	// CanDropUndeclared is set if the command has --validate.
	CanDropUndeclared bool
	// IgnoreSchema skips the schema check.
	IgnoreSchema bool
	// Only selects the objects of the plan, and Except omits some of them.
	Only   report.Selection
	Except map[object.Ref]bool
	// MaxPrune refuses all deletions if their number exceeds the limit.
	MaxPrune prune.Limit
	// FailOn is that of the plan.
	FailOn failon.List
	// Unpruned is zero unless Prune was turned off.
	Unpruned Unpruned
	// IsPreview reports whether an environment is a preview. It may be nil.
	IsPreview func(environment string) bool
	// Preview is empty unless the inputs are those of a preview.
	Preview PreviewBounds
	// InfersFromOwners replaces the dry-runs of updates by the managedFields of the live objects, see helm_edits.go.
	InfersFromOwners bool
	// KeepsDerivedFields never sends a field that the server has derived from another one.
	KeepsDerivedFields bool
	// SkipsPolicyTypes doesn't check whether an update leaves a NetworkPolicy with types that don't fit its rules.
	SkipsPolicyTypes bool
	// ForgetsJobRuns plans a Job without regard to its earlier runs. So a Job that its TTL has removed is created again.
	ForgetsJobRuns bool
	// NeedsSchemas also reads the schema of an object that the record has with its desired content.
	NeedsSchemas bool
	// CreatableNamespace is the namespace that only --create-namespace can create. It may be empty.
	CreatableNamespace string
	// OnlyAdopts refuses changes of values.
	OnlyAdopts bool

	// otherProcedure is nil unless the plan predicts another tool, see NewHelmPolicy.
	otherProcedure procedure
}

// Unpruned describes the left-over objects that no guard keeps.
type Unpruned struct {
	Reason string
	// HasEmptyFile is that of plan.Leftover.
	HasEmptyFile bool
}

// ManifestPolicy is the policy of diff, apply and state sync (docs/reference/diff.md).
func ManifestPolicy() Policy {
	return Policy{
		FieldManager:       plan.DefaultFieldManager,
		Adopted:            takeover.IsEarlierTool,
		FindAdded:          true,
		GuardsSecretValues: true,
		Policy:             deletion.Policy{KeepUsed: true},
		Excluded:           []fieldpath.Path{fieldpath.MakePathOrDie("status")},
	}
}

// PackagePolicy is the policy of application packages. An upgrade overwrites changes by other
// managers, and prunes removed objects of any kind. The caller adds Guards and Strategies.
func PackagePolicy() Policy {
	return Policy{
		FieldManager:   "tazuna-packages",
		ForceConflicts: true,
		RecreateRuns:   true,
		KeepsHeadless:  true,
		HasNoFlags:     true,
		Prune:          true,
		HandsOver:      true,
		Policy:         deletion.Policy{PruneProtected: true, PruneDependents: true},
		Adopted:        isAdoptedByPackages,
		Excluded:       []fieldpath.Path{fieldpath.MakePathOrDie("status")},
	}
}

// isAdoptedByPackages extends takeover.IsEarlierTool with Helm's server-side applies and kubectl edit.
// Their fields count as the release's own.
func isAdoptedByPackages(a compare.Author) bool {
	if takeover.IsEarlierTool(a) || a.Subresource != "" {
		return a.Subresource == ""
	}
	return a.Manager == "kubectl-edit" || a.IsHelmApply()
}

func (p Policy) readStrategy(body map[string]any) (rules.Strategy, error) {
	if p.Strategies != nil {
		return p.Strategies(body)
	}
	return rules.StrategyOf(body)
}

// adopts reports whether a manager's fields count as ours.
func (p Policy) adopts(a compare.Author) bool {
	isKnownTool := (p.Adopted != nil && p.Adopted(a)) || (p.AdoptApplied && a.IsServerSideTool())
	return !a.OnlyAdded && (isKnownTool || a.IsTaken)
}

// digest changes whenever the policy may judge an object differently.
func (p Policy) digest() string {
	rules := ""
	if p.Rules != nil {
		rules = p.Rules.Digest()
	}
	return fmt.Sprintf("%s %t %t %t %v %s",
		p.FieldManager, p.ForceConflicts, p.AdoptApplied, p.DropKappLabels, p.Excluded, rules)
}
