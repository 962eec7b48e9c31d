package wait

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

const (
	// minReadyTime is how long a changed custom resource must stay ready. Many operators report success before they
	// have tried the new spec.
	minReadyTime = 3 * time.Second
	// maxReadFailures is the number of failed looks in a row after which a subject is "not checked".
	maxReadFailures = 3
	// endpointsDelay is the time until clients reach a Pod that has become ready.
	endpointsDelay = 2 * time.Second
	// maxStartWatch is how long the run watches the new Pods of a custom resource that are only slow.
	maxStartWatch = 30 * time.Second
)

// watch is the state of a subject after its first wait.
type watch struct {
	// readyAt is the end of its last wait. lookedAt is zero until the first look after that.
	readyAt, lookedAt time.Time
	// live is the object at the last look.
	live *unstructured.Unstructured
	// relapses counts how often it was ready, and then wasn't.
	relapses     int
	readFailures int
	instability  instability
	// isEarly is set if the custom resource hadn't been ready for minReadyTime at the last look.
	isEarly bool
	// hasLateAnswer is set if its operator has only answered after the wait, until the run waits again.
	hasLateAnswer bool
	// hasNewSettings is set if the run has changed the settings of the workload after its wait.
	hasNewSettings bool
}

// instability says why a subject hasn't settled. It is zero if the subject has.
type instability struct {
	reason string
	// isRoutine is set if the user needn't know about it.
	isRoutine bool
	// isYoung is set if a container without a probe only hasn't run for long enough.
	isYoung bool
	// lacksAnswer is set if only the first answer of an operator is missing.
	lacksAnswer bool
	// fault is the failure if the watch ends now, and cause is the masked trouble of a Pod. Both may be empty.
	fault reasonText
	cause string
	// failedAttempt is the start of the last attempt to recover that has failed. It may be zero.
	failedAttempt time.Time
}

func (d instability) exists() bool { return d.reason != "" }

func (d instability) hasFault() bool { return d.fault.whole != "" }

func (d instability) isShown() bool { return d.exists() && !d.isRoutine }

func (d instability) describe() string { return plainReason(d.reason).withTrouble(d.cause).whole }

// describeFault returns the fault, followed by its cause.
func (d instability) describeFault() reasonText {
	failure := d.fault
	if d.cause != "" {
		failure.whole += "; " + d.cause
	}
	return failure
}

// isHopeless reports whether an attempt has failed although the rest of the run was healthy.
func (d instability) isHopeless(lastRecovery time.Time) bool {
	return d.failedAttempt.After(lastRecovery.Add(endpointsDelay))
}

func (d instability) isWorseThan(other instability) bool {
	switch {
	case !other.exists():
		return d.exists()
	case !other.hasFault():
		return d.hasFault()
	default:
		return d.failedAttempt.After(other.failedAttempt)
	}
}

// isSetInMotion reports whether a subject that has passed must be watched.
func (s *subject) isSetInMotion() bool {
	isTurnedOff := s.config.NoWait || s.Planned.Strategy.NoWait || s.config.Stuck == IgnoreStuck
	if s.first == nil || isTurnedOff {
		return false
	}
	return s.judge.hasNewSpec || s.hasNewPods() || s.Reload != nil
}

// hasNewPods reports whether the run has started Pods of a workload that must keep running.
func (s *subject) hasNewPods() bool {
	o := s.Planned
	if !kinds.IsWorkload(o.Ref) || o.RunsToCompletion() || o.Strategy.RunsOnce {
		return false
	}
	isNew := o.Op == plan.OpCreate || o.Op == plan.OpReplace
	isChangedPod := o.Op == plan.OpUpdate && o.Ref.GroupKind() == kinds.Pod
	return isNew || isChangedPod || o.RestartsPods() || o.Past.Awaited || s.isReloaded()
}

// needsLook saves the requests for a workload that was just seen ready, and that had no time for a restart.
func (s *subject) needsLook(now time.Time) bool {
	switch {
	case s.isOpen():
		return true
	case !s.watch.lookedAt.IsZero():
		return now.Sub(s.watch.lookedAt) >= lookInterval
	case s.judge.hasNewSpec, s.Planned.Past.Awaited, s.watch.hasNewSettings, len(s.listUnprobed()) > 0:
		return true
	case s.isOnlyWatchedForRestart() && !s.hasReloader():
		return true
	default:
		return now.Sub(s.watch.readyAt) >= lookInterval || now.Sub(s.begun) >= podsAfter
	}
}

// examine asks the questions about one subject. Does it still have the run's values? Is it still ready? Have its
// Pods settled?
func (c *confirmation) examine(t *step, s *subject, found Snapshot) {
	s.watch.lookedAt = t.now
	s.freshness = freshness{seenAt: t.now}
	if found.Live == nil {
		s.freshness.err = found.Err
	}
	looksAgain := c.handleLookError(t, s, found)
	switch {
	case looksAgain:
	case found.IsMissing && !kinds.IsWorkload(s.Planned.Ref): // some operators delete a request that they have served
		s.watch.instability = instability{reason: "another user or a controller has deleted it"}
		endWatch(t, s)
	case found.IsMissing && !s.isOnlyWatchedForRestart():
		t.reopen(s)
		t.handleMissing(s)
	case found.Live == nil:
		endWatch(t, s)
	case s.showsNewRestart(found.Live):
		s.judge.isBinding = true
		c.isComplete = false // the next look covers its new Pods
		c.waitAgain(t, s, found.Live, plainReason("it restarts for its new settings"))
	case s.isOnlyWatchedForRestart(), s.IsOutside && !s.showsRestart(found.Live):
		setInstability(t, s, instability{})
	case s.isOverwritten(found.Live):
		t.reopen(s)
		t.failOverwritten(s)
	default:
		c.examineHealth(t, s, found)
	}
}

// handleLookError counts and reports the error of a look, which may be nil.
func (c *confirmation) handleLookError(t *step, s *subject, found Snapshot) (looksAgain bool) {
	w := s.watch
	if found.Err == nil {
		w.readFailures = 0
		return false
	}
	w.readFailures++
	if found.IsTemporary && w.instability.isShown() && !w.instability.isYoung { // a failed read must not clear an instability
		return true
	}
	if found.IsTemporary && w.readFailures < maxReadFailures {
		w.instability = instability{reason: "its last read has failed", isRoutine: true}
		return true
	}
	if !c.hasWarned {
		c.hasWarned = true
		reason := "not checked: whether it stays healthy: " + t.DescribeError(s.Planned, found.Err)
		t.report(s, Report{Type: Note, Reason: reason, Err: found.Err})
	}
	return false
}

func (c *confirmation) examineHealth(t *step, s *subject, found Snapshot) {
	w := s.watch
	w.live = found.Live
	w.hasLateAnswer = s.judge.noteAnswer(found.Live) || w.hasLateAnswer
	verdict := s.decide(found.Live, t.now)
	isReady := verdict.State == readiness.Ready
	var next, young instability
	isAcceptedByUser := isReady && s.judge.isRuledByUser(found.Live)
	if !isAcceptedByUser && !verdict.IsPaused {
		next = c.examinePods(s, found.Pods, t.now)
		young = c.watchUnprobed(s, found.Pods, t.now)
	}
	hasRelapsed := s.isReady && !isReady && !isScaled(s.latest, found.Live) && !s.containers.has((*history).hasFinishedWork)
	switch {
	case next.isShown():
		if hasRelapsed && !next.hasFault() {
			next.fault = readReason(verdict).withPrefix("it is no longer ready: ")
		}
		setInstability(t, s, next)
	case hasRelapsed || w.hasLateAnswer:
		w.hasLateAnswer = false
		w.relapses++
		c.waitAgain(t, s, found.Live, cmp.Or(readReason(verdict), plainReason("its operator has answered")))
	case s.awaitsFirstAnswer() && !verdict.IsPaused:
		setInstability(t, s, instability{reason: verdict.Reason, lacksAnswer: true})
	case w.isEarly:
		early := instability{reason: "it has only just become ready", isRoutine: true}
		if w.relapses > 1 {
			early.fault = s.reason.withPrefix("it doesn't stay ready: ")
		}
		setInstability(t, s, early)
	default:
		setInstability(t, s, young)
	}
}

func (c *confirmation) waitAgain(t *step, s *subject, live *unstructured.Unstructured, reason reasonText) {
	t.reopen(s)
	t.wait(s, live, reason, max(c.findTimeLeft(s, t.now), lookInterval))
	t.observe(s, live)
}

// isScaled reports whether the replica count has changed. The run doesn't wait for the work of an autoscaler.
func isScaled(before, now *unstructured.Unstructured) bool {
	return !object.Equal(object.Field(before.Object, "spec", "replicas"), object.Field(now.Object, "spec", "replicas"))
}

// examinePods returns the worst instability among the new Pods of a subject.
func (c *confirmation) examinePods(s *subject, found Pods, now time.Time) (worst instability) {
	current := slice.Filter(found.All, isCurrentPod)
	for _, pod := range current {
		for _, life := range pod.ListLives() {
			d := c.examineContainer(s.containers.find(pod, life.Container), pod.GetName(), life, now)
			if d.isWorseThan(worst) {
				worst = d
				worst.cause = found.Reason
			}
		}
	}
	isStarting := func(pod readiness.Pod) bool { return !readiness.IsPodReady(pod.Object) }
	awaitsStarts := !kinds.IsWorkload(s.Planned.Ref) && now.Sub(s.watch.readyAt) < maxStartWatch
	if !worst.exists() && awaitsStarts && slices.ContainsFunc(current, isStarting) {
		return instability{reason: "its new Pods are still starting"}
	}
	return worst
}

func isCurrentPod(pod readiness.Pod) bool {
	return pod.Age != readiness.Old && !kinds.HasEnded(pod.Object) && pod.GetDeletionTimestamp() == nil
}

func (c *confirmation) examineContainer(h *history, pod string, life readiness.ContainerRun, now time.Time) instability {
	h.noteLife(life, now)
	if !h.hasSettled(now) && !h.hasFinishedWork() {
		return h.describe(pod, now)
	}
	if h.wasDown && h.since.After(c.lastRecovery) {
		c.lastRecovery = h.since
	}
	return instability{}
}

// setInstability reports the result of a look, if it is new.
func setInstability(t *step, s *subject, next instability) {
	last := s.watch.instability
	s.watch.instability = next
	switch {
	case next.isShown() && next.describe() != last.describe():
		t.report(s, Report{Type: Unstable, Reason: s.scrub(next.describe())})
	case last.isShown() && !next.isShown():
		t.report(s, Report{Type: Cleared})
	}
}

// endWatch fails a subject that is broken. Any other instability ends with a note.
func endWatch(t *step, s *subject) {
	last := s.watch.instability
	if last.hasFault() {
		t.reopen(s)
		s.latest = s.watch.live
		s.podReason = last.cause
		reason := s.scrubReason(last.describeFault())
		if s.watch.readFailures >= maxReadFailures { // it may have recovered since the last look that worked
			t.failAtLimit(s, reason)
		} else {
			t.failWithCause(s, reason)
		}
		return
	}
	if last.lacksAnswer {
		t.giveUpFirstAnswer(s)
		return
	}
	s.state = ended
	if last.isShown() && !last.isYoung {
		t.note(s, "not checked: "+last.reason)
	}
	setInstability(t, s, instability{})
}
