package plan

import (
	"time"

	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
)

// APIVersion and ReportKind identify the serialised Report.
const (
	APIVersion = "tazuna.pepabo.com/v1alpha1"
	ReportKind = "Plan"
)

// Op is the planned operation on one object. The names follow kapp.
type Op string

// Operations. OpNone is an object that is unchanged.
const (
	OpNone    Op = ""
	OpCreate  Op = "create"
	OpUpdate  Op = "update"
	OpAdopt   Op = "adopt"   // only ownership changes, no values
	OpReplace Op = "replace" // delete and create, at the user's request
	OpDelete  Op = "delete"
	OpRefuse  Op = "refuse" // conflict: the object isn't written
	OpBlocked Op = "blocked"
	// OpExists waits for another user or a controller to create the object.
	OpExists Op = "exists"
	// OpSkip marks an object that differs, but whose update strategy is skip.
	OpSkip Op = "skip"
	// OpError marks an object that couldn't be planned. Reason has the cause.
	OpError Op = "error"
)

// Verdict is the result of the three-way comparison for one path (docs/concepts.md).
type Verdict string

// Verdicts of a path.
const (
	VerdictSame        Verdict = "same"
	VerdictChange      Verdict = "change"      // the files have a new value
	VerdictDrift       Verdict = "drift"       // the applied value was changed in the cluster
	VerdictRemove      Verdict = "remove"      // removed from the files, no other owner
	VerdictRelease     Verdict = "release"     // removed from the files, another manager keeps it
	VerdictConflict    Verdict = "conflict"    // another manager owns it with another value
	VerdictServer      Verdict = "server"      // only the server's dry-run changes it
	VerdictIneffective Verdict = "ineffective" // the server reverts the desired value
	VerdictLeft        Verdict = "left"        // a rule leaves it to the cluster
	VerdictImmutable   Verdict = "immutable"   // the server refuses to change it
)

// Difference describes one path of one object. Live and Desired are masked. HasLive and HasDesired
// distinguish a missing value from null.
type Difference struct {
	Path       string           `json:"path"`
	Verdict    Verdict          `json:"verdict"`
	Live       any              `json:"live,omitempty"`
	Desired    any              `json:"desired,omitempty"`
	HasLive    bool             `json:"hasLive"`
	HasDesired bool             `json:"hasDesired"`
	Authors    []compare.Author `json:"authors,omitempty"`
	// AuthorUnknown is set if managedFields doesn't show who changed the value. For example,
	// a deleted field has no owner.
	AuthorUnknown bool `json:"authorUnknown,omitempty"`
	// Because is the reason for the verdict.
	Because string `json:"because,omitempty"`
	// at is the parsed Path.
	at fieldpath.Path
}

// ObjectReport is the masked form of one planned object.
type ObjectReport struct {
	Manifest   string `json:"manifest,omitempty"`
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Namespace  string `json:"namespace,omitempty"`
	Name       string `json:"name"`
	// ScopeUnknown is set if the kind isn't served. An empty Namespace then doesn't imply cluster
	// scope.
	ScopeUnknown bool              `json:"scopeUnknown,omitempty"`
	Labels       map[string]string `json:"labels,omitempty"`
	Origin       string            `json:"origin,omitempty"`
	Op           Op                `json:"op,omitempty"`
	OpStrategy   string            `json:"opStrategy,omitempty"`
	WaitTo       string            `json:"waitTo,omitempty"` // reconcile, delete or empty
	State        string            `json:"reconcileState,omitempty"`
	Info         string            `json:"reconcileInfo,omitempty"`
	Created      *time.Time        `json:"created,omitempty"`
	Differences  []Difference      `json:"differences,omitempty"`
	// Hidden has the differences that aren't shown by default. The server reverts them
	// (ineffective), or a rule leaves them to the cluster (left).
	Hidden []Difference `json:"hidden,omitempty"`
	// Missing is set for an object to create that was applied before and then deleted.
	Missing bool `json:"missing,omitempty"`
	// Unverified explains why no dry-run confirmed the verdict.
	Unverified string `json:"unverified,omitempty"`
	// Reason explains why an object is refused, blocked or failed.
	Reason string   `json:"reason,omitempty"`
	Notes  []string `json:"notes,omitempty"`
	// Before and After are the live and desired object, reduced to the fields in the files and the
	// last apply. Before is nil for a creation, and After is nil for a deletion.
	Before map[string]any `json:"before,omitempty"`
	After  map[string]any `json:"after,omitempty"`
	// allLabels includes the masked labels, which selections need. It is nil in a report from a file.
	allLabels map[string]string
	// names are the cluster's other names for the kind.
	names []string
	// failure is set if the object couldn't be planned. It has the object's name.
	failure error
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
	// unchecked is set if the run should prune the object and couldn't check whether it may.
	unchecked bool
}

// Summary counts the operations and waits of a Report.
type Summary struct {
	Create    int `json:"create"`
	Delete    int `json:"delete"`
	Update    int `json:"update"`
	Noop      int `json:"noop"`
	Exists    int `json:"exists"`
	Adopt     int `json:"adopt"`
	Replace   int `json:"replace"`
	Refused   int `json:"refused"`
	Blocked   int `json:"blocked"`
	Skip      int `json:"skip"`   // differ, and are never updated
	Failed    int `json:"failed"` // could not be planned
	Hidden    int `json:"hidden"` // differences that are not shown by default
	Leftover  int `json:"leftover"`
	Reconcile int `json:"waitReconcile"`
	WaitGone  int `json:"waitDelete"`
	WaitNoop  int `json:"waitNoop"`
	// Omitted is the number of changed objects that apply or destroy leaves out.
	Omitted int `json:"omitted,omitempty"`
	// RecordOnly is the number of manifests where only the record would be written.
	RecordOnly int `json:"recordOnly"`
}

// Report is the masked, serialisable form of a Plan.
type Report struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	// Context and Server name the cluster that was compared with.
	Context  string         `json:"context,omitempty"`
	Server   string         `json:"server,omitempty"`
	Objects  []ObjectReport `json:"objects"`
	Leftover []Leftover     `json:"leftover,omitempty"`
	Warnings []string       `json:"warnings,omitempty"`
	// Notes describe other actions of the run, such as chart hooks.
	Notes []string `json:"notes,omitempty"`
	// RecordOnly lists the manifests where only the record would be written, with the reason.
	RecordOnly []RecordOnly `json:"recordOnly,omitempty"`
	Summary    Summary      `json:"summary"`
}

// RecordOnly is a manifest whose objects are unchanged but whose record must be written.
type RecordOnly struct {
	Manifest string `json:"manifest"`
	Reason   string `json:"reason"`
}

// Differs reports whether a run would change anything. It decides the exit code of diff and plan.
// Leftover objects don't count (docs/ci.md#exit-codes).
func (r *Report) Differs() bool {
	for _, o := range r.Objects {
		if o.Op != OpNone {
			return true
		}
	}
	return len(r.RecordOnly) > 0
}
