package plan

import (
	"errors"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Plan describes the operations of a run and the bodies to send. It holds secrets, so it can't be
// marshalled. Use Report for any output.
type Plan struct {
	Context   cluster.ContextInfo
	Manifests []Manifest
	// Objects are in input order, with deletions last.
	Objects []*Object
	// Omitted are the objects that the user didn't select. They and their entries stay unchanged.
	Omitted  []*Object
	Leftover []Leftover
	Warnings []string
	// Disorder is set if the objects can't be ordered. It is an *order.CycleError or an error about
	// an invalid annotation.
	Disorder error
	// Notes describe other actions of the run, such as chart hooks.
	Notes []string
	// rules are the rules used for planning.
	rules *rules.Config
	// secrets are the values of the run that came from secret sources.
	secrets *mask.Secrets
}

// Manifest is one manifest of the run with the record it was compared with.
type Manifest struct {
	Name   string
	Record *state.Record
	// Repair is the reason to write the record although no object changes. It is empty if the
	// record needs no write.
	Repair string
	// Gone lists the entries that the next write removes from the record. Their objects are missing
	// or no longer tracked.
	Gone []state.Key
	// Shared has the entries of Gone that another record lists too.
	Shared []Shared
	// DefaultNamespace is used for objects without a namespace.
	DefaultNamespace string
}

// Shared is an object that one record drops while another record still lists it.
// If both drop it at the same time, the run that ends last deletes it.
type Shared struct {
	// Object is the deletion.
	Object *Object
	Entry  state.Entry
	// Kept is the reason to keep the object even if both records drop it, or nil.
	Kept *prune.Kept
}

// Object is one planned object.
type Object struct {
	Manifest string
	Ref      object.Ref
	// Key is the entry of the record: the old one for deletions.
	Key state.Key
	// Mapping is the object's API resource. MappingKnown is false for a kind whose
	// CustomResourceDefinition is created by the same run.
	Mapping      cluster.Mapping
	MappingKnown bool
	// Desired is the built object. Its Body is nil for deletions.
	Desired object.Object
	// Live is the unmodified live object, or nil if it doesn't exist.
	Live map[string]any
	// Send is the body of the server-side apply. It is the built object without server-owned
	// metadata, nulls and status. It has the ApplySet label, and stringData is folded into data. It
	// has no uid or resourceVersion, see UID. For an update with Mapping.OnlyPut, it is the live
	// object with the changes merged in.
	Send map[string]any
	// Patch is sent instead of Send if a server-side apply can't make the change. Otherwise it is
	// nil.
	Patch *Patch
	// Status is written to the status subresource afterwards, unless it is nil.
	Status map[string]any

	// Strategy comes from the annotations of the desired object, or of the live object for
	// deletions.
	Strategy rules.Strategy

	Op          Op
	Force       bool // drift, or an owner that is taken over on purpose
	Differences []Difference
	Hidden      []Difference
	Overridden  []compare.Author // owners that --force-conflicts takes fields from
	Reason      string
	Unverified  string
	Notes       []string

	// Marks are the annotations that link a deleted object to the record, see Input.
	Marks map[string]string

	// TakenFrom is the manifest that tracked the object with other content before
	// --force-conflicts; empty for none.
	TakenFrom string

	// disputed is set if the object is refused because another manifest in the file has it.
	disputed bool

	// Joins is set for an unchanged object that its record lists for the first time.
	Joins bool

	// Missing is set for an object to create that was applied before and then deleted.
	Missing bool

	// Finished is set for a Job that was deleted after it finished. It isn't recreated.
	Finished bool

	// Awaited is set if the run that last wrote the object ended before it was ready. Later runs
	// keep waiting for it.
	Awaited bool

	// UID and ResourceVersion of Live are the preconditions of the write.
	UID             types.UID
	ResourceVersion string
	Created         *time.Time
	// ContentHash is the hash that the record will hold.
	ContentHash string
	// Err is set if the object couldn't be planned. Op is then OpError.
	Err error

	// before and after are the compared values of the text diff, unmasked.
	before, after map[string]any
	// live and result are the complete live object and dry-run result. Each is nil if it isn't
	// available.
	live, result map[string]any
	// hidden selects the values that the record lists as masked. The current rules may not cover them.
	hidden []mask.Rule
	// hiddenUnknown says that the record doesn't tell which values were masked.
	hiddenUnknown bool
	// secrets is shared with the plan.
	secrets *mask.Secrets
	// left has the paths that are left to the cluster, even if the files have the same value.
	left []fieldpath.Path
	// evidence is the input of the decision about an existing object. Explain uses it.
	evidence *evidence
	// again is the candidate that Replan starts from.
	again *candidate
}

// ErrUnmarshalable is returned by every attempt to serialise a Plan.
var ErrUnmarshalable = errors.New("a plan holds secret values and can't be serialised: use its Report")

// MarshalJSON always returns ErrUnmarshalable.
func (*Plan) MarshalJSON() ([]byte, error) { return nil, ErrUnmarshalable }

// MarshalJSON always returns ErrUnmarshalable.
func (*Object) MarshalJSON() ([]byte, error) { return nil, ErrUnmarshalable }

// Empty reports whether applying the plan would write nothing at all.
func (p *Plan) Empty() bool {
	for _, o := range p.Objects {
		if o.Op != OpNone {
			return false
		}
	}
	for _, m := range p.Manifests {
		if m.Repair != "" {
			return false
		}
	}
	return true
}

// Known reports whether op is a valid operation other than OpNone.
func (op Op) Known() bool {
	switch op {
	case OpCreate, OpUpdate, OpAdopt, OpReplace, OpDelete, OpRefuse, OpBlocked, OpExists, OpSkip, OpError:
		return true
	default:
		return false
	}
}

// Writes reports whether an operation writes to the object.
func (op Op) Writes() bool {
	switch op {
	case OpCreate, OpUpdate, OpAdopt, OpReplace, OpDelete:
		return true
	default:
		return false
	}
}
