package planner

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Inputs has all that a caller knows about one plan.
type Inputs struct {
	Manifests []Input
	RuleList  RuleList
	// Live has objects that the caller has just read. A kind is only read if one of its objects isn't here.
	Live map[object.Ref]*unstructured.Unstructured
	// Selector is a label selector that the objects have once they are applied. If it is set, the
	// planner never lists other objects of their kinds, and reads each missing object by name.
	Selector string
	// Spared has the objects that Prune leaves over, each with the reason.
	Spared map[object.Ref]string
	// Unpruned is zero unless Prune was turned off.
	Unpruned Unpruned
	// Preview is empty unless the manifests are those of a preview.
	Preview PreviewBounds
	// Stages has the order of the manifests. It may be empty.
	Stages []order.Stage
	// HelmNamespaces says where the last-applied objects of Helm's releases are stored.
	HelmNamespaces storage.Namespaces
	// NeedsExactHashes updates an entry even if the files have only changed values that rules keep from the cluster.
	NeedsExactHashes bool
	// CanDropUndeclared is set if the user can pass --validate. CreatableNamespace is the namespace that only
	// --create-namespace can create, or "". An error then advises these flags.
	CanDropUndeclared  bool
	CreatableNamespace string
}

// Unpruned describes the left-over objects that no guard keeps.
type Unpruned struct {
	Reason string
	// HasEmptyFile is that of plan.Leftover.
	HasEmptyFile bool
}

// Input is one built manifest with its record. If Record is nil, no object counts as removed.
type Input struct {
	Manifest         string
	Objects          []object.Object
	Record           *state.Record
	DefaultNamespace string
	// Unselected manifests aren't part of the run. They are listed so that an object that moved to
	// them doesn't count as removed.
	Unselected bool
	// Project names the file; empty for none.
	Project string
	// Authoritative makes the desired objects win on every run, as for generated Secrets. Fields of
	// other managers are overwritten, and objects with immutable changes are replaced.
	Authoritative bool
	// Marks are additional annotations that show that an earlier apply of the manifest created an
	// object, such as a release name. It may be nil.
	Marks map[string]string
	// Hooks are the objects of the manifest's charts that only exist for an event. They are never
	// deleted as objects that left the files.
	Hooks []object.Ref
	// Refused has the objects that must not be written because another manifest has them, with the
	// reason.
	Refused map[object.Ref]string
	// Kept has recorded objects that aren't among Objects, and stay as they are.
	Kept []object.Ref
	// KeepsEdits keeps the changes by others to the fields in which Objects and the record agree.
	KeepsEdits bool
	// Unrecorded has the objects that killed runs may have written. A change without another author is then no edit.
	Unrecorded sets.Set[object.Ref]
	// EarlierCounts has the replicas that workloads had before a failed run added their autoscalers.
	EarlierCounts map[object.Ref]int64
	// Replaceable has objects of any kind that are replaced if the server refuses their update.
	Replaceable sets.Set[object.Ref]
	// RestoredHooks has those of Objects that belong to hooks, each as its hook wrote it last. No record lists them.
	RestoredHooks map[object.Ref]state.Entry
	// Returned has those of Objects that a rollback gives back to their earlier owners.
	Returned sets.Set[object.Ref]
	// OnlyNamespace is set for a record with two installations. Objects outside this namespace aren't deleted.
	OnlyNamespace string
	// Hidden selects secret values of Objects that neither the rules nor the record may know.
	Hidden map[object.Ref][]mask.Rule
	// Implicit has the created Namespaces that a record of formats 1 to 4 doesn't mark.
	Implicit []object.Ref
	// ChartDefinitions has the names of the CRDs that come from crds/ of a chart, or came from there.
	ChartDefinitions []string
	// WaitTimeout is that of objects without their own, or 0.
	WaitTimeout time.Duration
	// Releases are those of the manifest's charts.
	Releases []helm.Key
	// Dropped has the objects that the charts have just dropped. They are deleted without Policy.Prune, as far as that
	// is possible. It is nil if the manifest deletes none of its objects that way.
	Dropped sets.Set[object.Ref]
	// TakesOver is set if the run takes one of them over from Helm.
	TakesOver bool
	// Former are objects of another tool that the manifest takes over without containing them.
	Former []Former
	// Versions is filled in by Planner.WithVersions.
	Versions Versions
}

// Former is an object that another tool deployed for a manifest and that the files no longer
// contain. The planner treats it like an entry of the manifest's record.
type Former struct {
	Entry state.Entry
	// Marks are the annotations that the other tool uses to find the object.
	Marks map[string]string
}

// entries returns the entries of the record, the last applied ones first, and the former objects
// that it doesn't list.
func (in Input) entries() []state.Entry {
	out := sortLastFirst(in.Record.Entries)
	for _, f := range in.Former {
		if _, listed := in.Record.Find(f.Entry.Key.Ref()); !listed {
			out = append(out, f.Entry)
		}
	}
	return out
}

// sortLastFirst returns the entries in reverse apply order. Deletions follow this order where the graph
// allows it.
func sortLastFirst(entries []state.Entry) []state.Entry {
	out := slices.Clone(entries)
	slices.SortStableFunc(out, func(a, b state.Entry) int { return cmp.Compare(b.Order, a.Order) })
	return out
}

// findMarks returns the annotations that show that an object belongs to the manifest.
func (in Input) findMarks(ref object.Ref) map[string]string {
	i := slices.IndexFunc(in.Former, func(f Former) bool { return f.Entry.Key.Ref() == ref })
	if i < 0 {
		return in.Marks
	}
	return in.Former[i].Marks
}

// recordName returns the manifest in the keys of the record. A renamed manifest has its old record
// until the run ends.
func (in Input) recordName() string {
	if in.Record == nil {
		return in.Manifest
	}
	return cmp.Or(in.Record.Manifest, in.Manifest)
}

// applySetID returns the value of the ApplySet label, or "" if the input has no record.
func (in Input) applySetID() string {
	if in.Record == nil {
		return ""
	}
	return in.Record.ApplySetID()
}

// findEntry returns the record's entry of an object.
func (in Input) findEntry(ref object.Ref) (state.Entry, bool) {
	if in.Record == nil {
		return state.Entry{}, false
	}
	return in.Record.Find(ref)
}

// ListCreatedNamespaces returns the Namespaces that only exist for the other objects of the record.
func (in Input) ListCreatedNamespaces() (all []state.CreatedNamespace) {
	if in.Record != nil {
		all = slices.Clone(in.Record.CreatedNamespaces)
	}
	for _, ref := range in.Implicit {
		if !slices.ContainsFunc(all, func(n state.CreatedNamespace) bool { return n.Name == ref.Name }) {
			all = append(all, state.CreatedNamespace{Name: ref.Name})
		}
	}
	return all
}

// ListOutliving returns the objects that come with a release, and outlive it.
func (in Input) ListOutliving() sets.Set[object.Ref] {
	all := sets.New[object.Ref]()
	for _, n := range in.ListCreatedNamespaces() {
		all.Insert(object.Ref{Kind: "Namespace", Name: n.Name})
	}
	for _, name := range in.ChartDefinitions {
		all.Insert(kinds.NewDefinitionRef(name))
	}
	return all
}
