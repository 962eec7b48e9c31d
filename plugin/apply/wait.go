package apply

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/resourceversion"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

// waitReady ends an object's part of the run if it is ready, and waits for it otherwise. u is
// the server's answer to a write, or the live object if nothing was written.
func (r *run) waitReady(n *node, u *unstructured.Unstructured) {
	r.beginOperatorWait(n, u)
	r.beginReloadWait(n)
	verdict := r.weighReload(n, r.judgeReadiness(n, u))
	isUnread := !n.written && hasOnlyMetadata(u.Object) // a written object may have no spec
	if isUnread && (readiness.NeedsStatus(n.planned.Ref.GroupKind()) || r.hasReadinessRule(n, u)) {
		verdict = readiness.Verdict{State: readiness.Waiting, Reason: "not looked at yet"}
	}
	isInMotion := verdict.State != readiness.Ready || n.planned.Awaited || n.operator.hasNewSpec
	if n.first == nil && isInMotion {
		n.first = u
		n.latest = u
	}
	switch {
	case verdict.State == readiness.Ready:
		r.becomeReady(n, verdict)
	case !r.mustWait(n):
		r.setOutcome(n, n.successOutcome(), explanation{})
	default:
		r.wait(n, u, verdict.Reason)
		if n.phase == phaseWaiting {
			r.handleVerdict(n, verdict)
		}
	}
}

// hasOnlyMetadata reports whether only the metadata of an object was read. This applies to objects
// that the record proves unchanged.
func hasOnlyMetadata(body map[string]any) bool {
	for key := range body {
		if key != "apiVersion" && key != "kind" && key != "metadata" {
			return false
		}
	}
	return true
}

// mustWait decides whether the run waits until an object is ready.
func (r *run) mustWait(n *node) bool {
	switch {
	case n.planned.Strategy.NoWait:
		return false
	case n.blocksUntilReady():
		return true
	case r.exec.Policy.NoWait:
		return false
	case n.planned.Op.Writes(), n.planned.Op == plan.OpExists, r.requiresReady(n):
		return true
	case r.awaitsReloader(n), n.isReloaded():
		return true
	default:
		// Deletions start when all objects are ready, including unchanged ones.
		return r.deletes && !r.exec.Policy.IgnoreUnchanged && !n.isOutside
	}
}

// requiresReady reports whether an object must become ready even if the run doesn't change it.
// Either the policy requires readiness, or an earlier run ended while it waited for the object.
func (r *run) requiresReady(n *node) bool { return r.exec.Policy.RequireAllReady || n.planned.Awaited }

func (n *node) successOutcome() Outcome {
	if n.planned.Op.Writes() {
		return OutcomeApplied
	}
	return OutcomeUnchanged
}

// wait hands an object to the tracker and sets its time limit.
func (r *run) wait(n *node, u *unstructured.Unstructured, reason string) {
	r.waitAtMost(n, u, reason, r.waitTimeout(n))
}

func (r *run) waitAtMost(n *node, u *unstructured.Unstructured, reason string, limit time.Duration) {
	n.phase = phaseWaiting
	n.latest = u
	n.waitReason = reason
	n.waits++
	r.recordAwaited(n, r.requiresReady(n) || n.planned.Op.Writes() || n.reload.isExpected)
	switch {
	case r.interrupted:
		r.interruptWaiting(n)
		return
	case r.failedFast:
		r.abandon(n)
		return
	case r.timedOut:
		r.timeOut(n, r.exec.Policy.Timeout)
		return
	}
	e := r.newEvent(n, EventWaiting, explanation{reason: r.scrub(n.planned, reason)})
	e.Provisional = n.planned.Op == plan.OpNone && hasOnlyMetadata(u.Object)
	r.send(e)
	current := n.waits
	r.schedule(limit, func() {
		if n.phase == phaseWaiting && n.waits == current {
			r.timeOut(n, r.waitTimeout(n))
		}
	})
	r.readBeforeLimit(n, limit)
	r.scheduleAdvice(n, limit)
	r.watchIdle(n)
	r.tracker.add(n)
	r.pods.add(n)
	r.watchJobPods(n)
	r.watchCreation(n)
	if n.planned.Op == plan.OpNone && kinds.IsDefinition(n.planned.Ref) {
		// Definitions can be very large, and most are ready. A single GET is likely faster
		// than a watch that first shows all of them.
		r.tracker.readNow(n)
	}
}

// lastReadLead is how long before a time limit the run reads a pending object once more.
const lastReadLead = 2 * time.Second

// readBeforeLimit reads an object directly just before its wait ends, since its watch may have
// fallen silent.
func (r *run) readBeforeLimit(n *node, limit time.Duration) {
	total := r.exec.Policy.Timeout
	if total > 0 {
		limit = min(limit, total-r.clock.Since(r.start))
	}
	r.schedule(limit-min(lastReadLead, limit/4), func() {
		if n.phase == phaseWaiting {
			r.tracker.readNow(n)
		}
	})
}

// observe handles a newer state of an object that the run waits for.
func (r *run) observe(n *node, u *unstructured.Unstructured) {
	if n.phase != phaseWaiting || isOlder(u.GetResourceVersion(), n.version) {
		return
	}
	if n.uid != "" && u.GetUID() != n.uid {
		r.handleMissing(n)
		return
	}
	if u.GetResourceVersion() != n.version { // a reopened watch repeats the last state
		r.markActive(n)
	}
	n.latest = u
	n.version = u.GetResourceVersion()
	if n.step == stepGone {
		r.setReason(n, n.describeDeletion(u))
		return
	}
	if r.isOverwritten(n, u) {
		r.failOverwritten(n)
		return
	}
	n.noteAnswer(u)
	r.handleVerdict(n, r.judgeReadiness(n, u))
}

// handleVerdict ends or continues the wait, depending on the verdict.
func (r *run) handleVerdict(n *node, verdict readiness.Verdict) {
	verdict = r.weighReload(n, verdict)
	switch verdict.State {
	case readiness.Ready:
		r.becomeReady(n, verdict)
	case readiness.Waiting:
		r.judgeWaiting(n, verdict)
		r.countOwnFailures(n)
	case readiness.Failed:
		r.judgeFailed(n, verdict)
	}
}

// judgeFailed decides whether a failed object is a failure of the run.
func (r *run) judgeFailed(n *node, verdict readiness.Verdict) {
	isOld := r.hadFailedBefore(n, verdict.Reason)
	switch {
	case isOld && n.isUntouched() && !r.requiresReady(n):
		r.acceptOldFailure(n, verdict.Reason)
	case r.awaitsRestart(n):
		r.awaitRestart(n, verdict)
	case isOld && r.reviewTime(n) > 0:
		r.judgeLater(n, verdict)
	default:
		r.failWithCause(n, explanation{reason: r.scrub(n.planned, verdict.Reason)})
	}
}

// hadFailedBefore reports whether the object had failed for the same reason before the run.
func (r *run) hadFailedBefore(n *node, reason string) bool {
	before := r.plannedVerdict(n)
	return before.State == readiness.Failed && before.Reason == reason
}

// reviewTime is how long the object's controller may still take to look at the change. Until
// then the status may show a failure from before the run.
func (r *run) reviewTime(n *node) time.Duration {
	if !n.planned.Op.Writes() && n.planned.Awaited {
		return 0 // an earlier run wrote it
	}
	return staleGrace - r.clock.Since(n.applied)
}

// judgeLater checks the failure again after the review time, unless the object changes first.
func (r *run) judgeLater(n *node, verdict readiness.Verdict) {
	r.setReason(n, verdict.Reason)
	latest := n.latest
	r.schedule(r.reviewTime(n), func() {
		if n.phase == phaseWaiting && n.latest == latest {
			r.judgeFailed(n, verdict)
		}
	})
}

// plannedVerdict is the verdict on the object as the plan found it. An object that didn't exist
// counts as ready.
func (r *run) plannedVerdict(n *node) readiness.Verdict {
	o := n.planned
	if o.Live == nil || o.Op == plan.OpReplace || readUID(o.Live) != n.uid {
		return readiness.Verdict{State: readiness.Ready}
	}
	return r.judgeReadiness(n, &unstructured.Unstructured{Object: o.Live})
}

// isUntouched reports whether the run can't have changed the readiness of an object: it wrote
// nothing, or nothing that led to a new generation.
func (n *node) isUntouched() bool {
	if !n.planned.Op.Writes() {
		return !n.isReloaded()
	}
	was := (&unstructured.Unstructured{Object: n.planned.Live}).GetGeneration()
	return was > 0 && n.latest != nil && n.latest.GetGeneration() == was
}

// acceptOldFailure ends the wait for an object that had failed before the run. The old failure
// doesn't fail the run. Dependants that need the object ready are skipped.
func (r *run) acceptOldFailure(n *node, reason string) {
	text := "still not ready, as before this run: " + r.scrub(n.planned, reason)
	r.warn(n, text)
	r.setOutcome(n, n.successOutcome(), explanation{reason: text})
}

// judgePaused ends the wait for a paused object. The object doesn't fail if the files pause it, or if
// the run neither changed it nor requires it ready. Dependants that need the object ready are
// skipped.
func (r *run) judgePaused(n *node, reason string) {
	meant, _, _ := unstructured.NestedBool(n.planned.Desired.Body, "spec", "paused")
	mayPause := meant || (n.isReloaded() && !n.planned.RestartsPods()) // Reloader can pause a workload to collect changes
	if !mayPause && (!n.isUntouched() || r.requiresReady(n)) {
		r.failWithCause(n, explanation{reason: reason + ". The files don't pause it: resume it with kubectl rollout resume"})
		return
	}
	r.recordAwaited(n, false)
	r.warn(n, reason)
	r.setOutcome(n, n.successOutcome(), explanation{reason: reason})
}

func (r *run) becomeReady(n *node, verdict readiness.Verdict) {
	n.ready = true
	r.recordAwaited(n, false)
	if verdict.Note != "" && !slices.Contains(n.notes, verdict.Note) {
		n.notes = append(n.notes, verdict.Note)
	}
	if kinds.IsDefinition(n.planned.Ref) && n.written {
		r.exec.Client.InvalidateDiscovery()
	}
	r.setOutcome(n, n.successOutcome(), explanation{reason: verdict.Note})
}

// handleMissing handles an object that was deleted, or replaced by one of the same name.
func (r *run) handleMissing(n *node) {
	switch {
	case n.phase != phaseWaiting:
	case n.step == stepGone:
		r.tracker.drop(n)
		r.handleDeleted(n)
	case n.latest != nil && readiness.CleansUp(n.latest):
		r.becomeReady(n, readiness.Verdict{Note: "it finished and was cleaned up before its result could be read"})
	default:
		r.failUnseen(n, explanation{reason: "another user or a controller deleted it while the run waited for it"})
	}
}

// timeOut ends the wait for an object after its limit.
func (r *run) timeOut(n *node, limit time.Duration) {
	reason := r.scrub(n.planned, n.reason())
	switch {
	case n.step == stepGone:
		r.failWithCause(n, explanation{reason: fmt.Sprintf("not deleted after %s: %s", limit, reason)})
	case r.isInconclusive(n):
		r.endUnconfirmed(n)
	case n.isUntouched() && !r.requiresReady(n) && r.plannedVerdict(n).State != readiness.Ready:
		r.acceptOldFailure(n, n.reason())
	default:
		r.failWithCause(n, explanation{reason: fmt.Sprintf("not ready after %s: %s", limit, reason)})
	}
}

// reason explains why the run waits for an object: its own state, then that of its Pods.
func (n *node) reason() string {
	if n.podReason == "" {
		return n.waitReason
	}
	return strings.TrimSuffix(n.waitReason, readiness.TroubleSuffix(n.latest)) + "; " + n.podReason
}

// setReason reports why the run still waits for an object, if the reason is new.
func (r *run) setReason(n *node, reason string) {
	if n.waitReason != reason {
		n.waitReason = reason
		r.sendEvent(n, EventWaiting, r.scrub(n.planned, n.reason()))
	}
}

// isOlder compares resource versions of one kind. Versions that can't be compared count as new.
func isOlder(version, than string) bool {
	if than == "" {
		return false
	}
	order, err := resourceversion.CompareResourceVersion(version, than)
	return err == nil && order < 0
}
