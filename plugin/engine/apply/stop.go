package apply

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
)

// failedFast begins the reasons of the objects that failFast ends.
const failedFast = "--fail-fast ended the run"

// interrupt stops the run after the user's signal. Requests in flight may finish. Every other
// object gets the outcome that it has reached.
func (r *run) interrupt() {
	r.interrupted = true
	r.stopAll(wait.Interrupted, func(n *node) {
		r.setOutcome(n, OutcomeLeft, explanation{reason: leftReason(n), err: n.lastErr})
	})
}

func leftReason(n *node) string {
	switch {
	case n.lastErr != nil:
		return "interrupted while retrying"
	case n.step == stepCreate:
		return "interrupted after it was deleted and before it was recreated"
	default:
		return "interrupted before it was started"
	}
}

// leaveWaiting ends a wait after an interrupt or failFast. The next run continues it.
func (r *run) leaveWaiting(n *node, reason string) {
	n.interrupted = true
	switch {
	case n.step == stepGone && r.interrupted:
		r.settle(n, OutcomeLeft, explanation{reason: "interrupted while it was being deleted"})
	case n.step == stepGone:
		r.settle(n, OutcomeLeft, explanation{reason: failedFast + " while it was being deleted"})
	case r.interrupted:
		r.settle(n, n.successOutcome(), explanation{reason: "interrupted while waiting: " + reason})
	default:
		r.settle(n, n.successOutcome(), explanation{reason: failedFast + " before it was ready: " + reason})
	}
}

// expire ends the run when Policy.Timeout is reached.
func (r *run) expire() {
	if r.stopping.Load() {
		return
	}
	r.confirmation.hasExpired = true
	r.confirmation.isActive = false
	r.waiter.Send(wait.Expire{})
	if r.hasPending() {
		r.timedOut = true
		r.stopAll(wait.TimedOut, r.failByTimeout)
	}
}

// failByTimeout ends an object that wasn't written before Policy.Timeout.
func (r *run) failByTimeout(n *node) {
	limit := r.exec.Policy.Timeout
	switch {
	case n.lastErr != nil:
		r.fail(n, r.texts.explainError(n, fmt.Sprintf("no success within the time limit of the run, %s: ", limit), n.lastErr))
	case n.step == stepCreate:
		r.fail(n, explanation{reason: fmt.Sprintf("deleted but not recreated within the time limit of the run, %s", limit)})
	default:
		r.setOutcome(n, OutcomeSkipped, explanation{reason: fmt.Sprintf("not started within the time limit of the run, %s", limit)})
	}
}

// errStopped is the cause that cancels requests. The client still waits for the answer to a
// write in flight, and repeats nothing.
var errStopped = errors.New("the run was stopped")

// stopAll prevents further attempts, and ends all waits. It calls end for every other object without an attempt in flight.
func (r *run) stopAll(cause wait.StopCause, end func(*node)) {
	r.stopping.Store(true)
	r.stopWrites(errStopped)
	r.loop.Schedule(grace, r.stopWork)
	r.queue = nil
	r.leaveGates()
	r.confirmation.isActive = false
	r.waiter.Send(wait.Stop{Cause: cause})
	for _, n := range r.objects {
		switch n.phase {
		case phaseSettled, phaseRunning:
		case phaseWaiting, phaseExplaining:
			r.waiter.Send(wait.Leave{ID: n.id})
		default:
			end(n)
		}
	}
}

// failFast ends the run because of a stuck object. It needs the policy FailIfStuck.
func (r *run) failFast() {
	if r.exec.Policy.Stuck != wait.FailIfStuck || r.stopping.Load() {
		return
	}
	if slices.ContainsFunc(r.nodes, (*node).isBeingReplaced) || slices.ContainsFunc(r.nodes, (*node).isHandingOver) { // it must not stay deleted
		r.loop.Schedule(time.Second, r.failFast)
		return
	}
	r.failedFast = true
	r.stopAll(wait.Abandoned, r.abandon)
}

// failFastAfterJobs is failFast for a stuck hook. The hook has its own waiter, which doesn't know the rest of the run.
func (r *run) failFastAfterJobs() {
	if !slices.ContainsFunc(r.nodes, (*node).mayRunMigration) {
		r.failFast()
		return
	}
	r.loop.Schedule(time.Second, r.failFastAfterJobs)
}

// mayRunMigration reports whether a node is a Job or a hook that hasn't ended.
func (n *node) mayRunMigration() bool {
	if n.planned == nil {
		return n.phase == phaseRunning
	}
	isStarting := n.planned.Op.Writes() && slices.Contains([]phase{phaseQueued, phaseRunning, phasePausing}, n.phase)
	return (isStarting || n.phase == phaseWaiting) && n.planned.RunsToCompletion()
}

// isBeingReplaced reports whether the deletion of an object has begun, and its creation hasn't ended.
func (n *node) isBeingReplaced() bool {
	return n.planned != nil && n.planned.Op == plan.OpReplace && !n.started.IsZero() && n.phase != phaseSettled &&
		(n.step != stepCreate || (n.phase != phaseWaiting && n.phase != phaseExplaining))
}

// abandon ends an object that isn't waiting after failFast.
func (r *run) abandon(n *node) {
	n.interrupted = true
	switch {
	case n.lastErr != nil:
		r.fail(n, r.texts.explainError(n, failedFast+" while retrying: ", n.lastErr))
	case n.planned.Op == plan.OpNone:
		r.setOutcome(n, OutcomeUnchanged, explanation{})
	default:
		r.setOutcome(n, OutcomeSkipped, explanation{reason: failedFast})
	}
}
