package report

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Kind is the kind of a serialised Plan. Its API version is plan.APIVersion.
const Kind = "Plan"

// Plan is the masked, serialisable form of a Plan.
type Plan struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	// Context and Server name the cluster that was compared with.
	Context  string          `json:"context,omitempty"`
	Server   string          `json:"server,omitempty"`
	Objects  []Object        `json:"objects"`
	Leftover []plan.Leftover `json:"leftover,omitempty"`
	// Remarks are the findings that aren't effects.
	Remarks plan.Findings `json:"remarks,omitempty"`
	// Warnings has the messages of the likely mistakes, also among the effects. Notes has those of the other remarks.
	// Views don't use them.
	Warnings []string `json:"warnings,omitempty"`
	Notes    []string `json:"notes,omitempty"`
	// Hooks are the chart hooks that have changed. The summary doesn't count them.
	Hooks []Object `json:"hooks,omitempty"`
	// RecordOnly lists the manifests where only the record would be written, with the reason.
	RecordOnly []RecordOnly `json:"recordOnly,omitempty"`
	// Added has the fields that people added to the objects.
	Added []AddedField `json:"added,omitempty"`
	// Effects are what the plan will do to the running cluster.
	Effects []plan.Finding `json:"effects,omitempty"`
	// Obstacles keep a run from applying the whole plan. Operation is that of plan.Plan.
	Obstacles plan.Obstacles `json:"obstacles,omitempty"`
	Operation string         `json:"-"`
	Summary   Summary        `json:"summary"`
	// Overrides are only set for the changes of a revision.
	Overrides []Override `json:"overrides,omitempty"`
	// IsPast is set for changes that a run has already made.
	IsPast bool `json:"-"`
	// FailOn is that of plan.Plan.
	FailOn failon.List `json:"-"`
	// AddedRemedy names what removes the fields that were added by hand, if --remove-added doesn't.
	AddedRemedy string `json:"-"`
	// Disclaimer is the last line of a review, or "". WithShortDisclaimer sets it.
	Disclaimer string `json:"-"`
	// hasOtherDifference is set if a finding counts as a difference.
	hasOtherDifference bool
	// foldedHooks is the number of hooks that Fold has taken from Hooks.
	foldedHooks int
}

// Override is a flag that has changed the build of a revision. Value is empty unless the revision stores it.
type Override struct {
	Flag  string          `json:"flag"`
	Key   string          `json:"key"`
	Image string          `json:"image,omitempty"`
	Value json.RawMessage `json:"value,omitempty"`
}

// Object is the masked form of one planned object.
type Object struct {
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
	Op           plan.Op           `json:"op,omitempty"`
	OpStrategy   string            `json:"opStrategy,omitempty"`
	WaitTo       string            `json:"waitTo,omitempty"` // reconcile, delete or empty
	State        string            `json:"reconcileState,omitempty"`
	Info         string            `json:"reconcileInfo,omitempty"`
	Created      *time.Time        `json:"created,omitempty"`
	Differences  []plan.Difference `json:"differences,omitempty"`
	// Hidden has the differences that aren't shown by default. The server reverts them
	// (ineffective), or a rule leaves them to the cluster (left).
	Hidden []plan.Difference `json:"hidden,omitempty"`
	// Dependents are claims and other users' objects that are deleted with the object.
	Dependents []plan.Dependent `json:"dependents,omitempty"`
	// LostClaims are the names of the claims that the operation deletes.
	LostClaims []string `json:"lostClaims,omitempty"`
	// WaitsFor has the objects that the write waits for, see plan.Handover.
	WaitsFor []Wait `json:"waitsFor,omitempty"`
	// Missing is set for an object to create that was applied before and then deleted.
	Missing bool `json:"missing,omitempty"`
	// Untracked is set for a live object that no record lists yet.
	Untracked bool `json:"untracked,omitempty"`
	// HasOnlyConflicts is set if Reason only lists the conflicts among Differences.
	HasOnlyConflicts bool `json:"-"`
	// AwaitsBinding is that of plan.Object.
	AwaitsBinding bool `json:"-"`
	// Unverified explains why no dry-run confirmed the verdict.
	Unverified string `json:"unverified,omitempty"`
	// Reason explains why an object is refused, blocked or failed.
	Reason string   `json:"reason,omitempty"`
	Notes  []string `json:"notes,omitempty"`
	// Before and After are the live and desired object, reduced to the fields in the files and the
	// last apply. Before is nil for a creation, and After is nil for a deletion.
	Before map[string]any `json:"before,omitempty"`
	After  map[string]any `json:"after,omitempty"`
	// Predecessor is set for a generated or versioned object that takes the place of another one.
	Predecessor *Predecessor `json:"predecessor,omitempty"`
	// Similar is set for a new object that resembles one that has left the files. A report from JSON doesn't have it.
	Similar *Similar `json:"-"`
	// emptiedKeys are those of a Secret whose values become empty.
	emptiedKeys []string
	// newHosts are those of a route that no object of the plan has had. portNumbers has the names of a NetworkPolicy's ports.
	newHosts    []string
	portNumbers map[string]any
	// IsAddition is set for a new object unless the run is the first installation of its manifest.
	IsAddition bool `json:"-"`
	// HookEvents are the events at which the object runs as a hook of a chart.
	HookEvents []string `json:"hookEvents,omitempty"`
	// HookRuns says whether the run runs the hook. It is only set for Plan.Hooks.
	HookRuns *bool `json:"runs,omitempty"`
	// findings are the source of Notes, and awaitsParent is that of plan.Object. A report from JSON has neither.
	findings     plan.Findings
	awaitsParent bool
	// orphans is set if the deletion of the object leaves its Pods behind. Notes say what becomes of them.
	orphans bool
	// isAsRecorded is plan.Past.IsAsRecorded.
	isAsRecorded bool
	// allLabels includes the masked labels, which selections need. It is nil in a report from a file.
	allLabels map[string]string
	// names are the cluster's other names for the kind.
	names []string
	// err is set if the object couldn't be planned. It has the object's name.
	err error
	// IsOfHelm is that of the plan.
	IsOfHelm bool `json:"-"`
}

// Wait is an object that a write waits for.
type Wait struct {
	plan.EffectObject
	Until plan.Milestone `json:"until"`
}

// ReasonBesidesConflicts is Reason for the views that show each conflict themselves.
func (o Object) ReasonBesidesConflicts() string {
	if o.HasOnlyConflicts {
		return ""
	}
	return o.Reason
}

// RecordOnly is a manifest whose objects are unchanged but whose record must be written.
type RecordOnly struct {
	Manifest string `json:"manifest"`
	Reason   string `json:"reason"`
	// Unrecorded, Outdated and HasOnlyMoves are those of plan.Repair.
	Unrecorded   int  `json:"-"`
	Outdated     int  `json:"-"`
	HasOnlyMoves bool `json:"-"`
	// IsDetail is set for a routine repair beside changed objects. Otherwise the repair explains the exit code.
	IsDetail bool `json:"-"`
}

func newRecordOnly(p *plan.Plan, m plan.Manifest) RecordOnly {
	r := m.Repair
	return RecordOnly{
		Manifest:     m.Name,
		Reason:       r.Reason,
		Unrecorded:   r.Unrecorded,
		Outdated:     r.Outdated,
		HasOnlyMoves: r.HasOnlyMoves,
		IsDetail:     r.IsRoutine && p.HasChanges(m.Name),
	}
}

// WithHooks returns the objects and then the hooks, for the views that show contents.
func (r *Plan) WithHooks() []Object { return append(slices.Clip(r.Objects), r.Hooks...) }

// CountHooks returns the number of changed hooks. Like the summary, it includes those that Fold has taken.
func (r *Plan) CountHooks() int { return len(r.Hooks) + r.foldedHooks }

// Differs reports whether a run would change anything. It decides the exit code of diff and plan.
// Leftover objects don't count (docs/reference/scripting.md#exit-codes).
func (r *Plan) Differs() bool {
	for _, o := range r.Objects {
		if o.Op != plan.OpNone {
			return true
		}
	}
	return len(r.RecordOnly) > 0 || r.hasOtherDifference
}

// Failed reports the objects that could not be planned.
func (r *Plan) Failed() []error {
	var out []error
	for _, o := range r.Objects {
		if o.err != nil {
			out = append(out, o.err)
		}
	}
	return out
}

// Compared returns the report without the Secrets that the user can't read, and their number. They still count as a
// difference, unless their record proves them unchanged.
func (r *Plan) Compared() (rest *Plan, unread int) {
	// Many users can't read Secrets. Any other unreadable kind remains an error.
	isUnread := func(o Object) bool {
		return o.Op == plan.OpError && o.Unverified != "" && o.Kind == kinds.Secret.Kind && o.APIVersion == "v1"
	}
	out := *r
	out.Objects = slice.Reject(r.Objects, isUnread)
	out.Leftover = slice.Filter(r.Leftover, func(l plan.Leftover) bool {
		return !l.Unchecked || l.IsHeld || l.Kind != kinds.Secret.Kind || l.APIVersion != "v1"
	})
	unread = len(r.Objects) - len(out.Objects) + len(r.Leftover) - len(out.Leftover)
	if unread == 0 {
		return r, 0
	}
	mayDiffer := slices.ContainsFunc(r.Objects, func(o Object) bool { return isUnread(o) && !o.isAsRecorded })
	out.hasOtherDifference = r.hasOtherDifference || mayDiffer || len(out.Leftover) < len(r.Leftover)
	out.Summary = summarise(&out)
	return &out, unread
}

// Names returns the objects that have an operation, in kubectl's form kind.group/name.
func (r *Plan) Names() []string {
	var names []string
	for _, o := range r.Objects {
		if o.Op != plan.OpNone {
			kind := schema.FromAPIVersionAndKind(o.APIVersion, strings.ToLower(o.Kind)).GroupKind()
			names = append(names, kind.String()+"/"+o.Name)
		}
	}
	return names
}
