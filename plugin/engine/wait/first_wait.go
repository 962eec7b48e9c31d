package wait

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/resourceversion"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

const (
	// lastReadLead is how long before a time limit the run reads a waiting object once more.
	lastReadLead = 2 * time.Second
	// slowAfter is the wait after which a subject is reported as Slow.
	slowAfter = time.Minute
	// staleGrace is the time that a controller has to review a changed object. Until then its
	// status may still show a failure from before the change.
	staleGrace = 10 * time.Second
)

// begin ends the wait at once if the object is ready, or if the run needn't wait for it.
func (t *step) begin(s *subject) {
	u := s.Live
	if s.IsDeleted {
		t.wait(s, u, plainReason(s.describeDeletion(u)), s.findTimeout())
		return
	}
	if s.judge.expectOperator(u, s.hasReloader()) {
		t.whileWaiting(s, s.findOperatorLead(), func(t *step) { t.advance(s, LeadEnded) })
	}
	t.awaitReloader(s)
	verdict := s.weighReload(s.decide(u, t.now), t.now)
	isUnread := !s.IsWritten && hasOnlyMetadata(u) // a written object may have no spec
	if isUnread && (readiness.NeedsStatus(s.Planned.Ref.GroupKind()) || s.judge.hasRule(u)) {
		verdict = readiness.Verdict{State: readiness.Waiting, Reason: "not looked at yet"}
	}
	isInMotion := verdict.State != readiness.Ready || s.Planned.Past.Awaited || s.judge.hasNewSpec || s.Reload != nil
	if s.first == nil && isInMotion {
		s.first = u
		s.latest = u
	}
	switch {
	case verdict.State == readiness.Ready:
		t.endReady(s, u, verdict)
	case !s.mustWait(t.now):
		t.end(s, Report{Type: Tolerated})
	default:
		t.wait(s, u, readReason(verdict), s.findTimeout())
		if s.state == waiting {
			t.handleVerdict(s, verdict)
		}
	}
}

// hasOnlyMetadata holds for objects that the record proves unchanged.
func hasOnlyMetadata(u *unstructured.Unstructured) bool {
	return (&plan.Object{Live: u.Object}).HasOnlyMetadata()
}

// wait asks for all observations of a waiting subject, and sets its time limit.
func (t *step) wait(s *subject, u *unstructured.Unstructured, reason reasonText, limit time.Duration) {
	o := s.Planned
	s.state = waiting
	s.latest = u
	s.reason = reason
	s.freshness = freshness{seenAt: t.now}
	s.waits++
	t.report(s, Report{Type: Began, IsResumable: s.requiresReady() || o.Op.Writes() || s.hasReloader() || s.isReloaded()})
	if t.stopped != 0 {
		t.leave(s)
		return
	}
	t.report(s, Report{Type: Waiting, Reason: s.scrub(reason.whole), Live: u, IsProvisional: o.Op == plan.OpNone && hasOnlyMetadata(u)})
	t.limitWait(s, limit)
	t.request(Watch{ID: s.ID, Planned: o, UID: s.UID})
	if !s.IsDeleted {
		t.whileWaiting(s, min(slowAfter, limit-limit/10), func(t *step) { t.report(s, Report{Type: Slow}) })
		watchIdle(t, s)
		t.pods.add(t, s)
		watchJobPods(t, s)
	}
	watchCreation(t, s)
	if o.Op == plan.OpNone && kinds.IsDefinition(o.Ref) {
		// Definitions can be very large, and most are ready. A single GET is likely faster
		// than a watch that first shows all of them.
		t.request(Read{ID: s.ID})
	}
}

// limitWait also reads the object just before its wait ends, since its watch may have fallen silent.
func (t *step) limitWait(s *subject, limit time.Duration) {
	current := s.waits
	t.whileWaiting(s, limit, func(t *step) {
		if s.waits == current {
			t.timeOut(s, s.findTimeout())
		}
	})
	if t.RunTimeout > 0 {
		limit = min(limit, t.RunTimeout-t.since(t.Started))
	}
	t.whileWaiting(s, limit-min(lastReadLead, limit/4), func(t *step) {
		s.freshness.askedAt = t.now
		t.request(Read{ID: s.ID})
	})
}

// observe handles a state of a waiting subject.
func (t *step) observe(s *subject, u *unstructured.Unstructured) {
	if isOlder(u.GetResourceVersion(), s.Version) {
		return
	}
	if s.UID != "" && u.GetUID() != s.UID {
		t.handleMissing(s)
		return
	}
	if u.GetResourceVersion() != s.Version { // a reopened watch repeats the last state
		s.lastActivity = t.now
	}
	s.latest = u
	s.Version = u.GetResourceVersion()
	switch {
	case s.IsDeleted:
		t.setReason(s, plainReason(s.describeDeletion(u)))
	case s.isOverwritten(u):
		t.failOverwritten(s)
	case s.IsOutside && !s.mustWait(t.now): // another user has released it meanwhile
		t.end(s, Report{Type: Released})
	default:
		s.judge.noteAnswer(u)
		t.handleVerdict(s, s.decide(u, t.now))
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

// setReason reports why the run still waits for an object, if the reason is new.
func (t *step) setReason(s *subject, reason reasonText) {
	if s.reason != reason {
		s.reason = reason
		t.report(s, Report{Type: Waiting, Reason: s.describe().whole, Live: s.latest})
	}
}

// handleVerdict ends or continues the wait.
func (t *step) handleVerdict(s *subject, verdict readiness.Verdict) {
	verdict = s.weighReload(verdict, t.now)
	switch verdict.State {
	case readiness.Ready:
		t.endReady(s, s.latest, verdict)
	case readiness.Waiting:
		t.judgeWaiting(s, verdict)
		if s.Planned.Ref.GroupKind() == kinds.Pod {
			limitFailures(t, s, readiness.Pod{Unstructured: s.latest}.CountFailures())
		}
	case readiness.Failed:
		t.judgeFailed(s, verdict)
	}
}

// failingCondition is a condition that ends the wait after some time.
type failingCondition struct {
	condition string
	since     time.Time
	isFailure bool
}

// judgeWaiting continues the wait. It reports progress, and ends the wait once a condition has lasted too long.
func (t *step) judgeWaiting(s *subject, verdict readiness.Verdict) {
	t.setReason(s, readReason(verdict))
	if readiness.IsHalfway(s.latest) {
		t.report(s, Report{Type: Advanced, Progress: Halfway})
	}
	if verdict.Unblock {
		t.advance(s, Unblocked)
	}
	if s.state != waiting {
		return
	}
	if verdict.Held {
		t.endPaused(s, verdict.Reason)
		return
	}
	t.classes.read(t, s.latest.Object)
	switch {
	case endsWithoutFailure(verdict) && verdict.EndsAfter == 0:
		t.endUnconfirmed(s)
	case verdict.EndsAfter == 0:
		s.failing = failingCondition{}
	case s.failing.condition != verdict.Condition:
		s.failing = failingCondition{condition: verdict.Condition, since: t.now, isFailure: !endsWithoutFailure(verdict)}
		t.endIfLasting(s, verdict, verdict.EndsAfter)
	}
}

func endsWithoutFailure(verdict readiness.Verdict) bool {
	return verdict.IsUnchecked || verdict.IsPaused
}

// advance lets dependants start. That ends a wait which was only for their sake.
func (t *step) advance(s *subject, reached Progress) {
	s.progress = max(s.progress, reached)
	t.report(s, Report{Type: Advanced, Progress: reached})
	if !s.mustWait(t.now) {
		t.end(s, Report{Type: Released})
	}
}

// endIfLasting ends the wait after some time, if the condition of the verdict holds until then.
func (t *step) endIfLasting(s *subject, verdict readiness.Verdict, after time.Duration) {
	begun := s.failing
	t.whileWaiting(s, after, func(t *step) {
		switch {
		case s.failing != begun:
		case endsWithoutFailure(verdict):
			t.endUnconfirmed(s)
		case verdict.Source != readiness.FromRule && t.findRecoveryTime(t.now) > 0:
			t.endIfLasting(s, verdict, t.findRecoveryTime(t.now))
		default:
			reason := s.reason.whole + " (for " + verdict.EndsAfter.String() + ")"
			t.judgeFailed(s, readiness.Verdict{State: readiness.Failed, Reason: reason})
		}
	})
}

// judgeFailed decides whether a failed object is a failure of the run.
func (t *step) judgeFailed(s *subject, verdict readiness.Verdict) {
	before := s.decideBefore(t.now)
	isOld := before.State == readiness.Failed && before.Reason == verdict.Reason
	isFromEarlierRun := !s.Planned.Op.Writes() && s.Planned.Past.Awaited
	reviewTime := staleGrace - t.since(s.begun)
	switch {
	case isOld && s.mayStayUnready():
		t.tolerate(s, s.scrub(verdict.Reason))
	case s.awaitsRestart(t.now):
		t.setReason(s, plainReason("its Pods get the new configuration at their next restart"))
		t.judgeAgain(s, verdict, podsAfter)
	case isOld && !isFromEarlierRun && reviewTime > 0:
		t.setReason(s, readReason(verdict))
		t.judgeAgain(s, verdict, reviewTime)
	default:
		t.failWithCause(s, s.scrubReason(readReason(verdict)))
	}
}

// judgeAgain checks a failure again later, unless the object changes first.
func (t *step) judgeAgain(s *subject, verdict readiness.Verdict, after time.Duration) {
	latest := s.latest
	t.whileWaiting(s, after, func(t *step) {
		if s.latest == latest {
			t.judgeFailed(s, verdict)
		}
	})
}
