package plan

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// APIVersion is the version of the JSON documents that describe plans and runs.
const APIVersion = "tazuna.pepabo.com/v1alpha1"

// DefaultFieldManager is the manager of this tool's applies, unless the user names another.
const DefaultFieldManager = "tazuna"

// Plan describes the operations of a run and the bodies to send. It holds secrets, so it can't be
// marshalled. Use package report for any output. Only the planner writes it.
type Plan struct {
	// Actor has read the cluster for the plan.
	Actor   Actor
	Context cluster.ContextInfo
	// IsOfHelm is set if the plan predicts a run of Helm. It is never applied.
	IsOfHelm bool
	// GuardedDeletions are the deletions of Helm that our own apply would refuse, because of what goes with them.
	GuardedDeletions []object.Ref
	// Commands spells commands for the same cluster and user.
	Commands  shell.Builder
	Manifests []Manifest
	// Objects are in input order, with deletions last.
	Objects []*Object
	// Omitted are the objects that the user didn't select. They and their entries stay unchanged.
	Omitted []*Object
	// Hooks are the changed hooks of charts. They are only shown: package hooks writes them.
	Hooks []*Object
	// HookDeletions are the workloads and the holders of data that the delete policies of hooks remove or replace.
	// They only have effects. SparedHooks are the hooks that these policies must not delete, as their charts name them.
	HookDeletions []*Object
	SparedHooks   []object.Ref
	// HookUpdates are the writes of those hooks whose Secrets have values of others.
	HookUpdates []*Object
	Leftover    []Leftover
	// Lingering are the live objects that have left the files, and that the run doesn't delete. They only have
	// Ref and Live.
	Lingering []*Object
	// OrderErr is set if the objects can't be ordered. It is an *order.CycleError or an error about
	// an invalid annotation.
	OrderErr error
	// DeletionExcess says why --max-prune refuses all deletions. It is usually empty.
	DeletionExcess string
	// Remarks are the findings of the planner and its rules, except those that an Object has itself. A Review starts with them.
	Remarks Findings
	// FailOn names the findings that stop the run.
	FailOn failon.List
	// Restarts says which outdated values the plan mends.
	Restarts Restarts
	// Rules are the rules used for planning. They may be nil.
	Rules *rules.Config
	// Masker is that of the run, with the secret values of the planned objects.
	Masker mask.Masker
}

// Manifest is one manifest of the run with the record it was compared with.
type Manifest struct {
	Name   string
	Record *state.Record
	Repair Repair
	// Gone lists the entries that the next write removes from the record. Their objects are missing
	// or no longer tracked.
	Gone []state.Key
	// Kept has the reason for each object of Gone that a guard leaves in the cluster.
	Kept map[object.Ref]string
	// KeptSecrets has the Secrets that stay with PVCs, or that return from there.
	KeptSecrets KeptSecrets
	// LeftJobs are the new entries of the Jobs that a rollback leaves.
	LeftJobs []state.Entry
	// Moved counts the entries of Gone whose objects move to other manifests.
	Moved int
	// Shared has the entries of Gone that another record lists too.
	Shared []Shared
	// DefaultNamespace is used for objects without a namespace.
	DefaultNamespace string
	// OnlyNamespace is that of planner.Input.
	OnlyNamespace string
}

// NoteKept adds an object to Kept.
func (m *Manifest) NoteKept(ref object.Ref, reason string) {
	if m.Kept == nil {
		m.Kept = map[object.Ref]string{}
	}
	m.Kept[ref] = reason
}

// Repair says why a record must be written although no object changes.
type Repair struct {
	// Reason is empty if the record needs no write. Saved plans have its texts, so they must not change.
	Reason string
	// Unrecorded counts the unchanged objects that a new record gets. It is 0 for any other reason.
	Unrecorded int
	// Outdated counts the unchanged objects whose entries in an existing record are old or missing. It is 0 for any other reason.
	Outdated int
	// HasOnlyMoves is set if the record only loses objects to other manifests.
	HasOnlyMoves bool
	// IsRoutine is set if the reason changes no decision.
	IsRoutine bool
}

// IsNeeded reports whether the record must be written.
func (r Repair) IsNeeded() bool { return r.Reason != "" }

// Shared is an object that one record drops while another record still lists it.
// If both drop it at the same time, the run that ends last deletes it.
type Shared struct {
	// Object is the deletion.
	Object *Object
	Entry  state.Entry
	// Kept is the reason to keep the object even if both records drop it, or nil.
	Kept *prune.Kept
}

// Leftover is a recorded object that was removed from the files and that this run
// doesn't delete.
type Leftover struct {
	Manifest   string `json:"manifest"`
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Namespace  string `json:"namespace,omitempty"`
	Name       string `json:"name"`
	Reason     string `json:"reason,omitempty"`
	// Destroy is set if the run deletes the recorded objects regardless of the files.
	Destroy bool `json:"destroy,omitempty"`
	// Revision is the target of a rollback, which doesn't have the object. It is 0 in other runs.
	Revision int `json:"revision,omitempty"`
	// ForgetCommand is set for a protected object that only stays because the run has no --prune.
	ForgetCommand string `json:"-"`
	// HasEmptyFile is set if the run only keeps the object because an input file is empty.
	HasEmptyFile bool `json:"-"`
	// InUse is set if the object only stays because others refer to it.
	InUse bool `json:"-"`
	// Outlives is set for a created Namespace or a CRD of crds/, which stays after its release.
	Outlives bool `json:"-"`
	// Unchecked is set if the run should prune the object and couldn't check whether it may.
	Unchecked bool `json:"-"`
	// IsHeld is set if the cause of Unchecked is a failed read, and not a missing right.
	IsHeld bool `json:"held,omitempty"`
}

// NewLeftover names a recorded object as left over.
func NewLeftover(manifest string, k state.Key) Leftover {
	return Leftover{Manifest: manifest, APIVersion: k.APIVersion(), Kind: k.Kind, Namespace: k.Namespace, Name: k.Name}
}

// Ref returns the object's identity.
func (l Leftover) Ref() object.Ref {
	return object.Ref{
		Group:     schema.FromAPIVersionAndKind(l.APIVersion, l.Kind).Group,
		Kind:      l.Kind,
		Namespace: l.Namespace,
		Name:      l.Name,
	}
}

// Empty reports whether applying the plan would write nothing at all.
func (p *Plan) Empty() bool {
	for _, o := range p.Objects {
		if o.Op != OpNone {
			return false
		}
	}
	for _, m := range p.Manifests {
		if m.Repair.IsNeeded() {
			return false
		}
	}
	return true
}

// Hide masks further values in all views of the plan.
func (p *Plan) Hide(secrets *mask.Secrets) {
	if secrets == nil {
		return
	}
	p.Masker = p.Masker.WithSecrets(secrets)
	for _, o := range slices.Concat(p.Objects, p.Omitted, p.Hooks) {
		o.Masking.Masker = p.Masker
	}
}

// Writes reports whether applying the plan would write an object.
func (p *Plan) Writes() bool {
	return slices.ContainsFunc(p.Objects, func(o *Object) bool { return o.Op.Writes() })
}

// Partial reports whether the plan omits an object of a manifest that differs or left the files.
func (p *Plan) Partial(manifest string) bool {
	return slices.ContainsFunc(p.Omitted, func(o *Object) bool {
		return o.Manifest == manifest && (o.Op != OpNone || o.IsRemovedFromFiles())
	})
}

// OmittedChanges counts the omitted objects that differ.
func (p *Plan) OmittedChanges() int {
	return len(slice.Filter(p.Omitted, func(o *Object) bool { return o.Op != OpNone }))
}

// NeedsHashKey reports whether an object of the plan can't be hashed yet.
func (p *Plan) NeedsHashKey() bool {
	for _, o := range p.Objects {
		if o.Desired.Body != nil && o.ContentHash == "" && o.Err == nil {
			return true
		}
	}
	return false
}
