package wait

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// ID identifies an object. IDs are small numbers from 0.
type ID int

// Subject is an object to wait for.
type Subject struct {
	ID      ID
	Planned *plan.Object
	// Live is the server's answer to the write, or the object as the plan found it. The wait is for the object
	// with UID, from Version on.
	Live    *unstructured.Unstructured
	UID     types.UID
	Version string
	// IsWritten is set if the run has written the object. With IsDeleted, the wait is for the end of its deletion.
	IsWritten, IsDeleted bool
	// IsOutside is set for a workload outside the plan. It doesn't fail if it is missing or can't be read.
	IsOutside bool
	// NeededUntil is the progress that lets the last dependant start. Until then, the run waits in any case.
	NeededUntil Progress
	// Reload is nil unless the run may have changed a ConfigMap or Secret that the workload reads.
	Reload *plan.Reload
}

// Progress is a stage of a wait that lets dependants start. Later stages are greater.
type Progress int

// The stages of a wait.
const (
	NoProgress Progress = iota
	// Halfway is a workload for which readiness.IsHalfway holds.
	Halfway
	// Stalled is a workload whose Pods have started, and stay unready. They may need the result of a hook.
	Stalled
	// LeadEnded is a custom resource whose operator has had its head start. It may need the result of a hook.
	LeadEnded
	// Unblocked is an object whose rule lets dependants start.
	Unblocked
	// Finished is the end of the wait.
	Finished
)

// Begin starts the wait for a subject. It replaces an earlier subject with the same ID.
type Begin struct{ Subject }

// Reload says that a reloader may now restart a subject that is waiting or has passed. Only a subject without a
// Begin needs more than its ID and its Reload.
type Reload struct{ Subject }

// Drop says that the caller has decided the outcome of an object. There is no further report about it.
type Drop struct{ ID ID }

// HooksDone says that hooks or tests have succeeded. Failing Pods may have needed them.
type HooksDone struct{}

// Confirm looks again at all watched subjects, and then reports Confirmed.
type Confirm struct{}

// Expire ends the waits that have no verdict at Policy.RunTimeout. It also ends a confirmation, without Confirmed.
type Expire struct{}

// Stop says that the run is ending. It ends a confirmation, without Confirmed, and reopens the unstable subjects.
// The caller then sends Leave for each open subject. Later waits end at once.
type Stop struct{ Cause StopCause }

// StopCause is the reason why a run ends early.
type StopCause int

// The causes of a Stop.
const (
	Interrupted StopCause = iota + 1 // by the user
	Abandoned                        // another object is stuck
	TimedOut                         // Policy.RunTimeout is reached
)

// Leave ends the wait for one subject after a Stop.
type Leave struct{ ID ID }

func (c Begin) handle(t *step) { t.begin(t.add(c.Subject)) }

func (c Reload) handle(t *step) { t.expectReload(c.Subject) }

func (c Drop) handle(t *step) { t.drop(c.ID) }

func (HooksDone) handle(t *step) { t.lastRecovery = t.now }

func (Confirm) handle(t *step) { t.confirmation.start(t) }

func (Expire) handle(t *step) {
	for _, s := range t.list(waiting) {
		if s.isInconclusive(t.now) {
			s.judge.mustAnswer = false // no confirmation follows
			t.endUnconfirmed(s)
		}
	}
	t.confirmation.expire(t)
}

func (c Stop) handle(t *step) {
	t.stopped = c.Cause
	t.confirmation.stop(t)
}

func (c Leave) handle(t *step) {
	s := t.find(c.ID)
	if s != nil {
		t.leave(s)
	}
}
