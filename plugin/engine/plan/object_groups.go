package plan

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Past has what earlier runs have left of an object. The planner sets it from the record.
type Past struct {
	// Missing is set for an object to create that was applied before and then deleted.
	Missing bool
	// IsAsRecorded is set for an unreadable object if a complete run has recorded the desired content.
	IsAsRecorded bool
	// Finished is set for a Job with a TTL that has run with the desired content. It is only recorded.
	Finished bool
	// JobEnd is the known end of the Job from before the run.
	JobEnd readiness.JobEnd
	// Awaited is set if the run that last wrote the object ended before it was ready. Later runs
	// keep waiting for it.
	Awaited bool
	// Earlier replaces the entry of a Job that a rollback deletes. It may be nil.
	Earlier *state.Entry
	// IsUnstarted is set for a Job that a rollback only deletes because its Pod never started.
	IsUnstarted bool
	// Admitted has the fields of the record that are still as admission rewrote them.
	Admitted []state.Admitted
}

// Ownership says who else has or had an object. The planner sets it, and package handover also sets HasRival.
type Ownership struct {
	// Untracked is set for a live object that no record lists yet. FormerManagers are the field managers
	// whose fields the run takes over with it.
	Untracked      bool
	FormerManagers []string
	// IsNewToRecord is set for an unchanged object that its record lists for the first time.
	IsNewToRecord bool
	// IsReturned is set if a rollback undoes the takeover of the object. It stays, and leaves the record.
	IsReturned bool
	// TakenFrom has the records that tracked the object with other content before --force-conflicts.
	TakenFrom []state.Address
	// IsInOtherManifest is set if the object is refused because another manifest in the file has it.
	IsInOtherManifest bool
	// OverwritesForeign is set if a chart changes the values of an object that it doesn't own.
	OverwritesForeign bool
	// HasRival is set if the object isn't written, and another one keeps its volume, host or port.
	HasRival bool
	// Marks are the annotations that link a deleted object to the record.
	Marks map[string]string
}

// Request is what an apply sends for an object. The planner sets it, and [Object.SetOp] drops the parts that another
// operation doesn't send.
type Request struct {
	// Send is the body of the server-side apply. It is the built object without server-owned
	// metadata, nulls and status. It has the ApplySet label, and stringData is folded into data. It
	// has no uid or resourceVersion, see Object.UID. For an update with Mapping.SupportsOnlyPut, it is the live
	// object with the changes merged in.
	Send map[string]any
	// Force is set for drift, and for an owner that is taken over on purpose.
	Force bool
	// Patch is sent instead of Send if a server-side apply can't make the change. Otherwise it is
	// nil.
	Patch *Patch
	// HasRepeats is set if a rollback restores repeated list items. No server-side apply can create such an object.
	HasRepeats bool
	// Status is written to the status subresource afterwards, unless it is nil.
	Status map[string]any
	// AddsRecreate is set if Send has the strategy Recreate, and the files have a rolling update.
	AddsRecreate bool
}

// DryRun says why the server hasn't confirmed a Request. The planner sets it, and package handover also sets Unverified.
type DryRun struct {
	// Unverified is the reason why no dry-run confirmed the operation.
	Unverified string
	// AwaitsParent is set if that reason is only a new namespace or a new CustomResourceDefinition.
	AwaitsParent bool
	// AwaitsBinding is set for a PVC whose change the server only refuses until the PVC is bound.
	AwaitsBinding bool
	// Rejection is set for OpError if the server refuses the update of an existing object.
	Rejection Rejection
	// HasTimedOut is set for OpError if a dry run got no answer in time.
	HasTimedOut bool
	// HelmFailure is set if the plan predicts Helm, and Helm can't write the object.
	HelmFailure HelmFailure
}

// Loss has what a deletion or a change takes along. Package deletion sets it, and package handover also sets Owned.
type Loss struct {
	// Dependents are claims and other users' objects that are deleted with the object. For a
	// StatefulSet that is replaced by orphaning, they are the Pods that the run deletes afterwards.
	Dependents []Dependent
	// MayLoseClaims is set if the deletion may also delete claims that Dependents lacks.
	MayLoseClaims bool
	// RetainedClaims names the PVCs that a StatefulSet keeps, because a rule has given it "whenScaled: Retain".
	RetainedClaims []string
	// Contents has the data in a deleted Namespace or CustomResourceDefinition, also if a record lists it.
	Contents Contents
	// HasFinalizedObjects is set if a controller must help to delete the objects of a CRD, or those in Finalized.
	HasFinalizedObjects bool
	// Finalized are the dependents that outlast a custom resource until an operator of the run has finalized them.
	Finalized []Dependent
	// Owned are the objects of guarded kinds, such as Secrets, that go with the object because it owns them.
	Owned []object.Ref
	// EarlierStops are the objects whose Pods the run ends before it replaces this PVC.
	EarlierStops []*Object
	// Preview is set for a changed Application if its controller was asked. Dependents then has the claims that it loses.
	Preview struct {
		IsAnswered bool
		// Unused names the bound claims that stay without a user.
		Unused []string
		Err    error
	}
}

// Hook relates an object to the hooks of charts. The rules of the caller that runs them set it.
type Hook struct {
	// Events are the events at which the object runs as a hook.
	Events []string
	// Runs says whether the run runs the hook. It is only set for Plan.Hooks.
	Runs *bool
	// Precedes is set if a hook replaces or deletes the object during the run. Apply plans the
	// object again after that hook.
	Precedes bool
	// IsRestored is set for the lasting object of a hook that a rollback writes. No record lists it.
	IsRestored bool
}
