package apply

import (
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// EventType is the type of an Event.
type EventType string

// Event types. The last event of an object is Unchanged, Ready, Failed, Refused, Skipped,
// Deleted, Kept or Left. It is Applied if the run doesn't wait for the object, or if the object
// had failed before the run and still does. Waiting or Failed follows Ready if an object doesn't stay healthy.
const (
	EventStarted   EventType = "Started"   // the first attempt begins
	EventApplied   EventType = "Applied"   // written
	EventUnchanged EventType = "Unchanged" // nothing to write
	EventWaiting   EventType = "Waiting"   // not ready yet, or not deleted yet; Reason says why
	EventRetrying  EventType = "Retrying"  // another attempt follows; Reason is the server's error
	EventReady     EventType = "Ready"
	EventFailed    EventType = "Failed"
	EventRefused   EventType = "Refused" // conflict, immutable field or guard
	EventSkipped   EventType = "Skipped" // a dependency failed
	EventDeleted   EventType = "Deleted"
	EventKept      EventType = "Kept" // a guard prevented the deletion
	EventLeft      EventType = "Left" // not finished because of an interrupt or FailIfStuck
	EventWarning   EventType = "Warning"
	EventSaved     EventType = "Saved" // the record of Manifest was written
	EventBegan     EventType = "Began" // the run starts to write
	// EventProgress is sent if there was no other event for some time. Pending lists the objects
	// that the run works on.
	EventProgress EventType = "Progress"
	// EventEnded is the last event, with Counts and Verdict.
	EventEnded EventType = "Ended"
)

// Event is one step of a run.
type Event struct {
	Time     time.Time
	Type     EventType
	Manifest string
	// Group, Kind, Namespace and Name are empty if the event is about a manifest or the run.
	Group     string
	Kind      string
	Namespace string
	Name      string
	Op        plan.Op
	// Reason is a text without the object's name. It may have several lines.
	Reason string
	// Details are further lines about a failure: conditions, events, a part of a log.
	Details []string
	// Summary can replace Reason and Details of a failure. Its first line is the cause, or else the
	// state of the object. It may be nil.
	Summary []string
	// Differences may be set for a failed workload.
	Differences *facts.Differences
	// Ready is set if the run has seen the object ready. An EventUnchanged may also end a wait in vain.
	Ready bool
	// IsSuspended is set for the EventReady of a Job that passes although it hasn't finished.
	IsSuspended bool
	// IsRoutine is set for an EventWaiting that names no fault, and for an EventReady without a wait. Lines of progress leave it out.
	IsRoutine bool
	// Stuck is set if the new Pods of the object keep failing, see wait.StuckPolicy.
	Stuck bool
	// IsStall is set for a warning that names the held steps. If the object fails, the error of the run repeats them.
	IsStall bool
	// Inspect reads the current details of an EventWaiting. The receiver of events must call it in
	// another goroutine.
	Inspect func() []string `json:"-"`
	// Provisional is set for an EventWaiting about an object that was only read as metadata. If the
	// run really has to wait, a later event explains why.
	Provisional bool
	// IsMinor is set for a step that only --explain and the stream of events show.
	IsMinor bool
	// Elapsed is the time since the object, or the run, was started.
	Elapsed time.Duration
	// Settled is the number of objects with an outcome, Total the number of all objects.
	Settled int
	Total   int
	// Pending is set for EventProgress.
	Pending []PendingObject
	// Counts and Verdict are set for EventEnded.
	Counts  *Counts
	Verdict RunVerdict
}

// Ref names the object of the event. It is zero for an event about a manifest or the run.
func (e Event) Ref() object.Ref {
	return object.Ref{Group: e.Group, Kind: e.Kind, Namespace: e.Namespace, Name: e.Name}
}
