package plan

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Object is one planned object. Its fields are grouped by the step that sets them. Other code only reads them, or builds
// an Object of its own.
type Object struct {
	// The planner sets these when it reads the files, the record and the cluster.

	Manifest string
	Ref      object.Ref
	// Key is the entry of the record: the old one for deletions.
	Key state.Key
	// Mapping is the object's API resource. MappingKnown is false for a kind whose
	// CustomResourceDefinition is created by the same run.
	Mapping      cluster.Mapping
	MappingKnown bool
	// Strategy comes from the annotations of the desired object, or of the live object for
	// deletions.
	Strategy rules.Strategy
	// Desired is the built object. Its Body is nil for deletions.
	Desired object.Object
	// ContentHash is the hash that the record will hold.
	ContentHash string
	// Live is the unmodified live object, or nil if it doesn't exist.
	Live map[string]any
	// IsOptional is set for a deletion that the user hasn't asked for. If it isn't possible, the object is left over,
	// and the run succeeds.
	IsOptional bool
	// UID and ResourceVersion of Live are the preconditions of the write.
	UID             types.UID
	ResourceVersion string

	// The planner sets these when it compares the object.

	// Differences have unmasked values. Hidden has the differences that aren't shown by default.
	Differences, Hidden []Difference
	Diff                Diff
	// Added has the fields that people added to the live object.
	Added []AddedField
	// Predecessor is the object of another name that had this object's place before, or nil. Its Diff
	// compares the two. That Diff is empty for a versioned object, whose own Diff does so. Its Differences are
	// the edits by hand that this object lacks.
	Predecessor *Object
	// Similar is set for a new object that resembles one that has left the files. Its Diff compares the two. It only
	// serves the views.
	Similar *Object
	// Binding is set for a live claim whose class decides whether it is ready.
	Binding readiness.Binding
	// KeyChanges has the earlier and the planned changes of a ConfigMap or Secret. It is nil for NoRestarts.
	KeyChanges state.KeyChanges
	// BlocksNothing is set for a new webhook configuration that only matches custom kinds without objects.
	BlocksNothing bool

	// Any phase of the planner may change the verdict with SetOp, Fail, RefuseUnless or HoldBack, and add findings.

	// Err is set for OpError.
	Op     Op
	Reason string
	Err    error
	// Remedy is the flag that lifts a refusal. It is empty if no flag does.
	Remedy     Remedy
	heldBackBy *Object
	// Findings are the remarks that the views show with the object.
	Findings Findings
	Masking  Masking

	// Each of these types names its writer.

	Past      Past
	Ownership Ownership
	Request   Request
	DryRun    DryRun
	Loss      Loss
	Handover  Handover
	Hook      Hook
	Restart   Restart
}

// Contents are the PVCs of a Namespace, or the objects of a CustomResourceDefinition.
type Contents struct {
	Objects []object.Ref
	// IsPartial is set if a list has failed or is forbidden.
	IsPartial bool
	// IsEmpty is set if nothing at all is lost with it, except what the run deletes anyway.
	IsEmpty bool
}

// Dependent is an object that is deleted together with another one.
type Dependent struct {
	Group     string    `json:"group,omitempty"`
	Kind      string    `json:"kind"`
	Namespace string    `json:"namespace,omitempty"`
	Name      string    `json:"name"`
	UID       types.UID `json:"uid"`
}

// Ref returns the object's identity.
func (d Dependent) Ref() object.Ref {
	return object.Ref{Group: d.Group, Kind: d.Kind, Namespace: d.Namespace, Name: d.Name}
}

// Diff has the unmasked values that the views of a plan compare.
type Diff struct {
	// Before and After are the live and desired object, reduced to the fields in the files and the
	// last apply. Before is nil for a creation, and After is nil for a deletion.
	Before, After map[string]any
	// FullBefore and FullAfter are the complete live object and dry-run result. FullAfter is nil
	// without a dry-run.
	FullBefore, FullAfter map[string]any
	// Requested is the After of a new object before its dry-run. It is nil without a dry-run.
	Requested map[string]any
	// LeftToCluster has the paths that the cluster decides, even if the files have the same value.
	LeftToCluster []fieldpath.Path
	// KeptEdits has the paths of the changes by others that a rollback keeps.
	KeptEdits []fieldpath.Path
	// Explanation is nil unless the planner was asked for it and compared the object.
	Explanation *Explanation
}

// Patch makes a change that a server-side apply can't make. It takes over fields of another tool,
// or removes a value that blocks the change. It has the complete new content, so a takeover never
// sends the old content.
type Patch struct {
	// Data is a JSON patch. It sets the content and the managedFields, and is only valid
	// for the resourceVersion that was planned.
	Data []byte
	// TakesOver is set if the patch takes over fields of other tools, or renames owned fields to
	// match the server.
	TakesOver bool
	// Removed lists the fields that are removed because the server refuses them with the new
	// values. They are in neither the files nor the last apply.
	Removed []string
	// Owner is this tool's entry of managedFields after the change.
	Owner metav1.ManagedFieldsEntry
}

// IsFirstCreation reports whether the run creates an object that its record has never applied.
func (o *Object) IsFirstCreation() bool {
	return o.Op == OpCreate && !o.Past.Missing && o.Past.JobEnd == ""
}

// IsRemovedFromFiles reports whether the object was removed from the files. A filter may still refuse its
// deletion.
func (o *Object) IsRemovedFromFiles() bool { return o.Desired.Body == nil }

// ListAllDifferences returns the differences of the object, and the drift of its predecessor.
func (o *Object) ListAllDifferences() []Difference {
	if o.Predecessor == nil {
		return o.Differences
	}
	return slices.Concat(o.Differences, o.Predecessor.Differences)
}

// OverriddenOwners returns the managers that --force-conflicts takes fields from. A manager may
// appear more than once.
func (o *Object) OverriddenOwners() []compare.Author {
	var out []compare.Author
	for _, d := range o.Differences {
		if d.Verdict == VerdictConflict && o.Op != OpRefuse {
			out = append(out, d.Authors...)
		}
	}
	return out
}
