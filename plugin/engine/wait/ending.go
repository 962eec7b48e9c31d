package wait

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
)

// maxExplained limits how many failures a run investigates. If everything fails, there is usually one cause.
const maxExplained = 20

// end ends a wait with a report. A subject that has passed is watched if the run has set it in motion.
func (t *step) end(s *subject, r Report) {
	hasPassed := r.Type == Ready || r.Type == Unconfirmed
	if hasPassed && s.state == waiting && s.isInMotion() {
		t.lastRecovery = t.now
	}
	r.IsUnstarted = s.state == explaining && !s.pull.since.IsZero()
	s.state = ended
	s.progress = Finished
	s.isReady = r.Type == Ready
	t.hasFailure = t.hasFailure || r.Type == Failed
	t.request(Unwatch{ID: s.ID})
	r.Live = s.latest
	t.report(s, r)
	mayStillRestart := r.Type == Tolerated && s.Reload != nil && !s.IsOutside && s.isOnlyWatchedForRestart()
	if (hasPassed || mayStillRestart) && s.isSetInMotion() {
		t.confirmation.add(s, t.now)
	}
	t.confirmation.shortenPause(t)
}

func (t *step) endReady(s *subject, live *unstructured.Unstructured, verdict readiness.Verdict) {
	t.end(s, Report{Type: Ready, Reason: verdict.Note, IsSuspended: readiness.IsSuspendedJob(live.Object)})
}

// reopen withdraws the success of a subject. The caller fails it, or waits for it.
func (t *step) reopen(s *subject) {
	s.state = waiting
	s.watch.instability = instability{}
	s.isReady = false
	s.isStuck = false
	t.withFailingPods[s] = false
	s.podReason = ""
	s.failing = failingCondition{}
	t.report(s, Report{Type: Reopened})
}

func (t *step) drop(id ID) {
	t.request(Unwatch{ID: id})
	s := t.find(id)
	if s == nil {
		return
	}
	s.state = ended
	if s.watch != nil {
		s.watch.instability = instability{}
	}
	t.confirmation.shortenPause(t)
}

// leave ends a wait after a Stop. A subject that is about to fail only loses its cause, and only to an interrupt.
func (t *step) leave(s *subject) {
	switch {
	case s.state == explaining && t.stopped == Interrupted:
		t.end(s, Report{Type: Failed, Reason: s.failure.whole})
	case s.state != waiting:
	case t.stopped == Interrupted:
		t.end(s, Report{Type: Left, Reason: s.scrub(s.reason.whole)})
	case t.stopped == Abandoned:
		t.end(s, Report{Type: Left, Reason: s.describe().whole})
	default:
		t.timeOut(s, t.RunTimeout)
	}
}

// timeOut ends the wait for an object after its limit.
func (t *step) timeOut(s *subject, limit time.Duration) {
	switch {
	case s.IsDeleted:
		t.failAtLimit(s, s.describe().withPrefix(fmt.Sprintf("not deleted after %s: ", limit)))
	case s.isInconclusive(t.now):
		t.endUnconfirmed(s)
	case s.mayStayUnready() && s.decideBefore(t.now).State != readiness.Ready:
		t.tolerate(s, s.describe().whole)
	case s.decide(s.latest, t.now).IsAtWork:
		reason := fmt.Sprintf("not ready after %s: %s. If that state is ready, say so with the annotation %s",
			limit, s.describe().whole, rules.ReadyWhenAnnotation)
		t.failAtLimit(s, plainReason(reason))
	default:
		t.failAtLimit(s, s.describe().withPrefix(fmt.Sprintf("not ready after %s: ", limit)))
	}
}

// handleMissing handles an object that was deleted, or replaced by one of the same name.
func (t *step) handleMissing(s *subject) {
	switch {
	case s.IsDeleted:
		t.end(s, Report{Type: Deleted})
	case s.latest != nil && readiness.HasTTL(s.latest.Object) && !readiness.IsSuspendedJob(s.latest.Object):
		t.endRemovedJob(s)
	default:
		t.failUnseen(s, "another user or a controller deleted it while the run waited for it", nil)
	}
}

// endRemovedJob judges a Job with a TTL by the last state that the run has seen.
func (t *step) endRemovedJob(s *subject) {
	switch readiness.ReadJobEnd(s.latest.Object) {
	case readiness.JobCompleted:
		t.end(s, Report{Type: Ready})
	case readiness.JobFailed:
		t.failWithCause(s, plainReason("it failed, and was deleted after its TTL"))
	default:
		t.end(s, Report{Type: Ready, Reason: plan.UnseenJobReason})
	}
}

// tolerate ends the wait for an object that had failed before the run. reason is masked.
func (t *step) tolerate(s *subject, reason string) {
	text := "still not ready, as before this run: " + reason
	t.note(s, text)
	t.end(s, Report{Type: Tolerated, Reason: text})
}

// endPaused ends the wait for a paused object. The object doesn't fail if the files pause it, or if
// the run neither changed it nor requires it ready.
func (t *step) endPaused(s *subject, reason string) {
	isMeant, _, _ := unstructured.NestedBool(s.Planned.Desired.Body, "spec", "paused")
	mayCollectChanges := s.isReloaded() && !s.Planned.RestartsPods() // the run has no rollout of its own
	if !isMeant && !mayCollectChanges && !s.mayStayUnready() {
		t.failWithCause(s, plainReason(reason+". The files don't pause it: resume it with kubectl rollout resume"))
		return
	}
	t.note(s, reason)
	t.end(s, Report{Type: Released, Reason: reason})
}

// endUnconfirmed ends the wait for an object that its operator pauses, or whose readiness can't be known.
func (t *step) endUnconfirmed(s *subject) {
	reason := "not checked: " + s.reason.whole
	verdict := s.decide(s.latest, t.now)
	if verdict.IsPaused {
		reason = verdict.Describe()
	}
	kind := s.Planned.Ref.GroupKind()
	switch {
	case s.awaitsFirstAnswer() && !verdict.IsPaused: // the confirmation goes on waiting
		reason = s.reason.whole
	case s.judge.unanswered == nil:
		t.silentKinds.Delete(kind)
		t.note(s, reason)
	case !t.silentKinds.Has(kind): // one warning is enough for a silent operator
		t.silentKinds.Insert(kind)
		t.note(s, reason)
	}
	t.end(s, Report{Type: Unconfirmed, Reason: s.scrub(reason), LacksAddress: s.judge.byRules(s.latest).LacksAddress})
}

// failUnseen ends the wait for an object that is missing or unreadable. A workload outside the plan doesn't fail then.
func (t *step) failUnseen(s *subject, reason string, err error) {
	if !s.IsOutside {
		t.end(s, Report{Type: Failed, Reason: reason, Err: err})
		return
	}
	t.note(s, "not checked: "+reason)
	t.end(s, Report{Type: Tolerated})
}

func (t *step) failOverwritten(s *subject) {
	const reason = "another user changed its Pod template while the run waited, so the new version isn't live"
	t.end(s, Report{Type: Failed, Reason: reason, IsOverwritten: true})
}

// failWithCause asks for the conditions, events and logs about a failure, and then fails the object with them. reason
// is masked.
func (t *step) failWithCause(s *subject, reason reasonText) {
	s.state = explaining
	s.failure = reason
	t.hasFailure = true
	t.failures++
	t.request(Unwatch{ID: s.ID})
	t.report(s, Report{Type: Failing})
	if t.failures > maxExplained || t.stopped == Interrupted {
		t.end(s, Report{Type: Failed, Reason: reason.whole})
		return
	}
	t.request(Explain{ID: s.ID, Live: s.latest, Reported: reason.whole})
}
