package progress

import (
	"slices"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// These are the event types that printers handle specially. Other types are printed
// with their name. docs/schemas/events.v1alpha1.json lists all types.
const (
	EventBegan     = "Began"
	EventPlanned   = "Planned"
	EventStarted   = "Started"
	EventApplied   = "Applied"
	EventUnchanged = "Unchanged"
	EventWaiting   = "Waiting"
	EventRetrying  = "Retrying"
	EventReady     = "Ready"
	EventFailed    = "Failed"
	EventRefused   = "Refused"
	EventDeleted   = "Deleted"
	EventLeft      = "Left"
	EventWarning   = "Warning"
	EventProgress  = "Progress"
	EventSaved     = "Saved"
	EventEnded     = "Ended"
)

// Event is one step of a run. Its JSON form is a line of `-o events`. Its texts contain
// no values of Secrets.
type Event struct {
	Time time.Time `json:"time"`
	// Type is the kind of step: EventApplied, "Ready", "Failed" and so on.
	Type string `json:"type"`
	// Environment is set if the command applies several.
	Environment string `json:"environment,omitempty"`
	// Manifest is set for events about one manifest or its objects.
	Manifest string `json:"manifest,omitempty"`
	// Object is nil for events about a manifest or the whole run.
	Object *EventObject `json:"object,omitempty"`
	// Op is the planned operation for the object.
	Op plan.Op `json:"op,omitempty"`
	// Reason is a sentence without the name of the object. It may have several lines.
	Reason string `json:"reason,omitempty"`
	// Details are additional lines about a failure, such as conditions, events and the
	// lines around the error in a log.
	Details []string `json:"details,omitempty"`
	// Summary replaces Reason and Details on a terminal. Its first line is the most telling one.
	// It may be nil.
	Summary []string `json:"-"`
	// Differences may be set for a failed workload.
	Differences *facts.Differences `json:"differences,omitempty"`
	// IsSuspended is set for the EventReady of a Job that passes although it hasn't finished.
	IsSuspended bool `json:"-"`
	// IsRoutine is set for an EventWaiting that names no fault, and for an EventReady without a wait.
	IsRoutine bool `json:"-"`
	// Stuck is set if the new Pods of the object keep failing.
	Stuck bool `json:"stuck,omitempty"`
	// IsStall is set for a warning that names the held steps. If the object fails, the error of the run repeats them.
	IsStall bool `json:"-"`
	// Inspect reads the current details of an object that the run waits for. It may be nil.
	Inspect func() []string `json:"-"`
	// Seconds is the time since the object was started. For EventProgress and
	// EventEnded, it is the time since the run was started.
	Seconds float64 `json:"seconds,omitempty"`
	// Settled is the number of finished objects, and Total the number of all objects.
	Settled int `json:"settled"`
	Total   int `json:"total"`
	// Pending lists the unfinished objects of an EventProgress, oldest first.
	Pending []Pending `json:"pending,omitempty"`
	// Counts is the number of objects for each result: created, updated and so on.
	// Counts and Verdict are only set for EventEnded.
	Counts  map[string]int `json:"counts,omitempty"`
	Verdict string         `json:"verdict,omitempty"`
}

// EventObject identifies an object.
type EventObject struct {
	Group     string `json:"group,omitempty"`
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
}

// String returns a text such as "Deployment.apps shop/web".
func (o EventObject) String() string { return o.ref().String() }

func (o EventObject) ref() object.Ref {
	return object.Ref{Group: o.Group, Kind: o.Kind, Namespace: o.Namespace, Name: o.Name}
}

// Pending is an object that isn't finished yet.
type Pending struct {
	Object EventObject `json:"object"`
	// Reason is what the run waits for. It is empty while the object is being written.
	Reason string `json:"reason,omitempty"`
	// Seconds is the time since the object was started.
	Seconds float64 `json:"seconds"`
}

// ref returns the object of an event as text, or "" if the event is about the run.
func (e Event) ref() string {
	if e.Object == nil {
		return ""
	}
	return e.Object.String()
}

// word returns the event's type for a line. For a write, it is the operation.
func (e Event) word() string {
	if e.Type == EventApplied && e.Op != plan.OpNone {
		return string(e.Op)
	}
	return e.describeType()
}

// describeType returns the event's type as a word for people.
func (e Event) describeType() string {
	switch {
	case e.Type == EventLeft:
		return "unfinished"
	case e.IsSuspended:
		return "suspended"
	default:
		return strings.ToLower(e.Type)
	}
}

// describeReason returns the reason, unless the word of describeType already gives it.
func (e Event) describeReason() string {
	if e.IsSuspended {
		return ""
	}
	return e.Reason
}

// text returns the text after the object's name.
func (e Event) text() string {
	lines := slices.Concat(e.Details, printers.DifferenceLines(e.Differences))
	reason := e.describeReason()
	if reason != "" {
		lines = append([]string{reason}, lines...)
	}
	if e.Type == EventSaved {
		lines = append([]string{"record of manifest " + e.Manifest}, lines...)
	}
	return strings.Join(lines, "\n")
}
