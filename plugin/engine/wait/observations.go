package wait

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
)

// Seen is a state of an object. It may be repeated, or be older than an earlier one.
type Seen struct {
	ID   ID
	Live *unstructured.Unstructured
}

// Missing says that an object doesn't exist any more.
type Missing struct{ ID ID }

// Unreadable says that a read of an object has failed. The caller tries again.
type Unreadable struct {
	ID  ID
	Err error
	// IsDenied is set if the server refuses the user's credentials or permissions.
	IsDenied bool
}

// Pods is the result of one PodQuery.
type Pods struct {
	ID       ID
	All      []readiness.Pod
	Troubles []readiness.Trouble
	// Reason is the first trouble as a masked line, or else that of another owned object. It is empty during a normal start.
	Reason string
	// LacksRoom is set if the cluster can't schedule or admit a Pod because of other Pods.
	LacksRoom bool
	// Err is a failed read. With IsUnknown, the Pods themselves couldn't be listed. IsForbidden says that the user
	// lacks a right.
	Err                    error
	IsUnknown, IsForbidden bool
}

// Snapshots answers a ReadSnapshots, in the order of its queries.
type Snapshots []Snapshot

// Snapshot is the state of an object and its Pods at one moment.
type Snapshot struct {
	// Live is nil if the object is missing or can't be read.
	Live      *unstructured.Unstructured
	IsMissing bool
	Pods      Pods
	// Err is the failed read of the object, or else of its Pods. IsTemporary says that another look may succeed.
	Err         error
	IsTemporary bool
}

// JobPod is a state of a Job's Pod.
type JobPod struct {
	ID  ID
	Pod readiness.Pod
}

// PodDeletion is the result of a DeletePod. HasChanged is set if Err only says that the Pod has changed or is gone.
type PodDeletion struct {
	ID         ID
	Name       string
	Err        error
	HasChanged bool
}

// Crash has the most telling log line of a crashed container. Line is empty if it has no log yet.
type Crash struct {
	ID   ID
	Line string
}

// Class says how a storage class binds its claims.
type Class struct {
	Name    string
	Binding readiness.Binding
}

// Creation says why the cluster refuses the Pods or the volumes of a new object. Fault is empty if it doesn't, or if
// that is unknown. LacksClass is set if the fault is a missing storage class.
type Creation struct {
	ID         ID
	Fault      string
	LacksClass bool
}

// LastEvent has the time of the newest event about an object. It is zero without events.
type LastEvent struct {
	ID  ID
	At  time.Time
	Err error
}

// Explained has the cause of a failure.
type Explained struct {
	ID    ID
	Cause cause.Cause
	// Differences and Restart are those of Report.
	Differences *facts.Differences
	Restart     []string
}

func (o Seen) handle(t *step) {
	if s := t.findIn(waiting, o.ID); s != nil {
		t.noteRead(s)
		t.observe(s, o.Live)
	}
}

func (o Missing) handle(t *step) {
	if s := t.findIn(waiting, o.ID); s != nil {
		t.handleMissing(s)
	}
}

func (o Unreadable) handle(t *step) {
	if s := t.findIn(waiting, o.ID); s != nil {
		t.noteFailedRead(s, o)
	}
}

func (o Pods) handle(t *step) { t.pods.handle(t, t.find(o.ID), o) }

func (o Snapshots) handle(t *step) { t.confirmation.handle(t, o) }

func (o JobPod) handle(t *step) {
	if s := t.findIn(waiting, o.ID); s != nil {
		keepLastCrash(t, s, o.Pod)
	}
}

func (o Crash) handle(t *step) { t.pods.reportCrash(t, t.find(o.ID), o.Line) }

func (o Class) handle(t *step) { t.classes.handle(t, o) }

func (o Creation) handle(t *step) {
	if s := t.findIn(waiting, o.ID); s != nil {
		judgeCreation(t, s, o)
	}
}

func (o LastEvent) handle(t *step) {
	if s := t.findIn(waiting, o.ID); s != nil {
		judgeIdle(t, s, o)
	}
}

func (o Explained) handle(t *step) {
	if s := t.findIn(explaining, o.ID); s != nil {
		failed := s.describeFailure(o.Cause)
		failed.Differences = o.Differences
		failed.Restart = o.Restart
		t.end(s, failed)
	}
}
