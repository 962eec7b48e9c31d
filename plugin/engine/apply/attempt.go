package apply

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/owned"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// attempt is one try to write, delete or find an object. It runs outside the loop, so it has
// neither the run nor the node.
type attempt struct {
	*scope
	planned *plan.Object
	step    step
	tries   int // number of attempts, this one included
	// mayBeWritten is set if the answer to an earlier write was lost.
	mayBeWritten bool
	session      Session
	guards       *guards
	// work is the context for reads. requests is the context for writes.
	work, requests context.Context
}

// attemptEnd says how an attempt ended.
type attemptEnd int

const (
	doneFailed    attemptEnd = iota // another attempt can't help
	doneRefused                     // a conflict that the user has to resolve
	doneTemporary                   // another attempt may help
	doneWritten                     // written; answer holds the object
	doneUnchanged                   // there was nothing left to write
	doneMissing                     // the object doesn't exist any more
	doneDeleting                    // the object still exists, but is being deleted
	doneKept                        // a guard prevents the deletion
	doneStopped                     // the run was stopped between two requests
	doneFound                       // another user or a controller created it; answer holds the object
	donePlanned                     // planned again; nothing was written yet
)

// attemptReport is the result of an attempt, for the loop.
type attemptReport struct {
	done    attemptEnd
	planned *plan.Object // the plan that was sent, which may be newer than the original
	step    step         // the next step
	answer  *unstructured.Unstructured
	err     error
	reason  string // replaces the text of err
	kept    *prune.Kept
	entry   *state.Entry // for the record
	notes   []string
	// mayBeWritten is set if the answer to a write was lost.
	mayBeWritten bool
	// warnings are problems that don't stop the object.
	warnings []string
}

// startAttempt starts an attempt.
func (r *run) startAttempt(n *node) {
	n.phase = phaseRunning
	n.tries++
	if n.started.IsZero() {
		n.started = r.clock.Now()
		r.events.sendEvent(n, EventStarted, "")
		r.waiter.Expect(n.id, n.planned)
	}
	r.inflight++
	a := attempt{
		scope:        r.scope,
		planned:      n.planned,
		step:         n.step,
		tries:        n.tries,
		mayBeWritten: n.mayBeWritten,
		session:      r.exec.Sessions[n.planned.Manifest],
		guards:       n.guards,
		work:         r.work,
		requests:     r.requests,
	}
	go func() {
		rep := a.perform()
		r.loop.Post(func() {
			r.inflight--
			r.handleReport(n, rep)
		})
	}()
}

// perform performs the step.
func (a attempt) perform() attemptReport {
	if a.session != nil {
		err := a.session.Hold(a.requests)
		switch {
		case errors.Is(err, errStopped):
			return attemptReport{done: doneStopped, planned: a.planned, step: a.step}
		case err != nil:
			return attemptReport{done: doneFailed, planned: a.planned, step: a.step, err: err}
		}
	}
	switch a.step {
	case stepDelete:
		return a.deleteObject()
	case stepFinalized:
		return a.checkFinalized()
	case stepFind:
		return a.find()
	case stepJoin:
		return a.join()
	case stepFollowHook:
		return a.followHook()
	default:
		return a.write()
	}
}

// handleReport handles the report of an attempt.
func (r *run) handleReport(n *node, rep attemptReport) {
	n.planned = rep.planned
	n.step = rep.step
	n.notes = append(n.notes, rep.notes...)
	for _, w := range rep.warnings {
		r.events.warn(n, w)
	}
	if rep.done != doneWritten && (rep.mayBeWritten || cluster.MayBeWritten(rep.err)) {
		r.recorder.recordLostAnswer(n)
	}
	switch rep.done {
	case doneWritten:
		r.handleWritten(n, rep)
	case doneUnchanged:
		r.handleUnchanged(n)
	case donePlanned:
		r.startNode(n)
	case doneFound:
		r.handleFound(n, rep.answer)
	case doneMissing:
		r.deleter.handleDeleted(n)
	case doneDeleting:
		r.waitDeleted(n, rep)
	case doneKept:
		r.deleter.handleKept(n, rep.kept)
	case doneRefused:
		r.setOutcome(n, OutcomeRefused, r.texts.explainReport(n, rep))
	case doneTemporary:
		r.tryLater(n, rep)
	case doneStopped:
		r.handleStopped(n)
	default:
		r.fail(n, r.texts.explainReport(n, rep))
	}
}

// handleWritten continues after a write. It starts the dependants that need only the write, then waits
// unless the server's answer already shows the object ready.
func (r *run) handleWritten(n *node, rep attemptReport) {
	n.written = true
	n.trouble = trouble{}
	n.applied = r.clock.Now()
	n.uid = rep.answer.GetUID()
	r.deleter.protect(n.uid, n.planned.Ref)
	if owned.MayOwn(rep.answer) {
		n.owner = rep.answer
		n.writtenAt = owned.FindLastWrite(rep.answer)
	}
	r.recorder.setEntry(n, rep.entry)
	r.events.sendEvent(n, EventApplied, "")
	dying := readiness.UnwantedDeletion(rep.answer.Object)
	if dying != "" {
		r.fail(n, explanation{reason: dying})
		return
	}
	r.expectReloads(n)
	r.openEdges(n, order.NeedApplied)
	r.handOver(n, rep.answer, n.uid, rep.answer.GetResourceVersion())
	r.exchanger.checkExchange(n.exchange)
}

// handleUnchanged handles an object that needs no write. The run waits for it if another object
// needs it ready.
func (r *run) handleUnchanged(n *node) {
	o := n.planned
	dying := readiness.UnwantedDeletion(o.Live)
	if dying != "" && n.findNeededProgress() > wait.NoProgress {
		r.fail(n, explanation{reason: dying})
		return
	}
	if o.Strategy.Noop || o.Past.Finished {
		n.ready = o.Past.JobEnd != readiness.JobFailed // the live state doesn't matter
		r.recorder.recordFinishedJob(n)
		r.setOutcome(n, OutcomeUnchanged, explanation{})
		return
	}
	r.recorder.recordUnchanged(n)
	n.applied = r.clock.Now()
	r.handOver(n, &unstructured.Unstructured{Object: o.Live}, o.UID, o.ResourceVersion)
}

// handleStopped ends an object whose attempt was cut short because the run stops.
func (r *run) handleStopped(n *node) {
	switch {
	case r.interrupted:
		r.setOutcome(n, OutcomeLeft, explanation{reason: leftReason(n), err: n.lastErr})
	case r.failedFast:
		r.abandon(n)
	default:
		r.failByTimeout(n)
	}
}

// tryLater schedules another attempt, unless the object's time limit is reached.
func (r *run) tryLater(n *node, rep attemptReport) {
	n.lastErr = rep.err
	pause := backoff(n.tries)
	limit := r.exec.Policy.objectTimeout()
	switch {
	case r.stopping.Load():
		r.handleStopped(n)
	case r.clock.Since(n.started)+pause > limit:
		r.fail(n, r.texts.explainError(n, "no success within "+limit.String()+": ", rep.err))
	default:
		n.phase = phasePausing
		r.openLooseEdges(n)
		reason := r.texts.describeError(n.planned, rep.err)
		if reason != n.retryReason {
			n.retryReason = reason
			r.events.sendEvent(n, EventRetrying, reason)
		}
		if n.tries == maxStaleRefusals && !n.planned.IsRemovedFromFiles() {
			r.stalls.markLasting(n)
		}
		r.loop.Schedule(pause, func() {
			if n.phase == phasePausing {
				r.enqueue(n)
			}
		})
	}
}
