package wait

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
)

// state is the place of a subject in the diagram of doc.go.
type state int

const (
	ended state = iota
	waiting
	explaining
	watched
)

// subject is the state of one object. Its methods only answer questions.
type subject struct {
	Subject
	config *Config
	state  state
	// begun is the time of the write, or of the Begin or Reload of an unchanged object.
	begun time.Time
	// waits counts the waits, so that the time limit of an earlier one has no effect.
	waits    int
	progress Progress
	// first is the object at the start of the first wait. Both are nil for an object that was never in motion.
	first, latest *unstructured.Unstructured
	// reason is about the object itself, and podReason about its Pods. Only podReason is masked.
	reason    reasonText
	podReason string
	// failure is the masked reason of a subject that is explaining.
	failure          reasonText
	isReady, isStuck bool

	freshness  freshness
	judge      judge
	reload     reloadWait
	failing    failingCondition
	containers containers
	rejections rejections
	pull       failedPull
	dead       deadPods
	// stalledSince is the first of the lists in which all Pods had started.
	stalledSince time.Time
	// lastActivity is for Strategy.Idle. refusedSince is the first of the looks that found its creation refused.
	lastActivity, refusedSince time.Time
	// watch is nil unless the confirmation knows the subject.
	watch *watch
}

func newSubject(given Subject, config *Config, known classes, now time.Time) *subject {
	return &subject{
		Subject: given,
		config:  config,
		begun:   now,
		judge: judge{
			config:      config,
			planned:     given.Planned,
			isWritten:   given.IsWritten,
			classes:     known,
			oldDeadline: findOldDeadline(given),
		},
		containers: containers{},
	}
}

// isOpen reports whether the subject has yet to pass or fail.
func (s *subject) isOpen() bool { return s.state == waiting || s.state == explaining }

func (s *subject) scrub(text string) string { return s.config.Scrub(s.Planned, text) }

// describe says why the run waits for an object: its own state, then that of its Pods. The text is masked.
func (s *subject) describe() reasonText {
	if s.freshness.err != nil {
		return plainReason(s.describeFailedRead(s.freshness.err))
	}
	return s.describeLastState()
}

func (s *subject) hasFault() bool {
	if s.isStuck || s.podReason != "" || s.freshness.err != nil || s.failing.condition != "" {
		return true
	}
	return s.latest != nil && (readiness.IsTroubledPod(s.latest) || readiness.FindCondition(s.latest.Object, "ReplicaFailure").Status == "True")
}

// describeLastState is describe for the last state that the run has read.
func (s *subject) describeLastState() reasonText {
	return s.scrubReason(s.reason.withTrouble(s.podReason))
}

// decide returns the verdict on a state of the object.
func (s *subject) decide(u *unstructured.Unstructured, now time.Time) readiness.Verdict {
	return s.judge.decide(u, now.Sub(s.begun))
}

// decideBefore returns the verdict on the object as the plan found it. An object that didn't exist counts as ready.
func (s *subject) decideBefore(now time.Time) readiness.Verdict {
	before := &unstructured.Unstructured{Object: s.Planned.Live}
	if before.Object == nil || s.Planned.Op == plan.OpReplace || before.GetUID() != s.UID {
		return readiness.Verdict{State: readiness.Ready}
	}
	return s.decide(before, now)
}

// mustWait reports whether the run waits until the object is ready.
func (s *subject) mustWait(now time.Time) bool {
	o := s.Planned
	switch {
	case o.Strategy.NoWait:
		return false
	case s.NeededUntil > s.progress:
		return true
	case s.config.NoWait:
		return false
	case o.Op.Writes(), o.Op == plan.OpExists, s.requiresReady():
		return true
	case s.reload.isPending(now), s.isReloaded():
		return true
	default:
		return s.config.AwaitsUnchanged && !s.IsOutside
	}
}

// requiresReady reports whether an object must become ready even if the run doesn't change it.
// Either the policy requires readiness, or an earlier run ended while it waited for the object.
func (s *subject) requiresReady() bool { return s.config.RequireAllReady || s.Planned.Past.Awaited }

// isUntouched reports whether the run can't have changed the readiness of an object: it wrote
// nothing, or nothing that led to a new generation.
func (s *subject) isUntouched() bool {
	if !s.Planned.Op.Writes() {
		return !s.isReloaded()
	}
	was := (&unstructured.Unstructured{Object: s.Planned.Live}).GetGeneration()
	return was > 0 && s.latest != nil && s.latest.GetGeneration() == was
}

// mayStayUnready reports whether a failure from before the run is no failure of the run.
func (s *subject) mayStayUnready() bool { return s.isUntouched() && !s.requiresReady() }

// isInconclusive reports whether a time limit ends the wait for an object without a failure. A general sign of
// failure only counts once it has lasted.
func (s *subject) isInconclusive(now time.Time) bool {
	if s.IsDeleted {
		return false
	}
	verdict := s.decide(s.latest, now)
	if s.reload.isPending(now) && verdict.State == readiness.Ready {
		return true
	}
	if s.awaitsResume() && s.isReloaded() && !s.Planned.RestartsPods() && !s.Planned.Past.Awaited { // the user wants new settings to arrive late
		return true
	}
	hasLasted := s.failing.isFailure && now.Sub(s.failing.since) >= verdict.EndsAfter
	return endsWithoutFailure(verdict) || (verdict.Source == readiness.FromSigns && !hasLasted)
}

// findTimeout returns how long an object may take to become ready, or to be deleted.
func (s *subject) findTimeout() time.Duration {
	if limit := s.Planned.Strategy.WaitTimeout; limit > 0 {
		return limit
	}
	return s.config.Timeout
}

// findShortestTimeout is findTimeout, or the limit of the run if that is shorter.
func (s *subject) findShortestTimeout() time.Duration {
	if s.config.RunTimeout > 0 {
		return min(s.findTimeout(), s.config.RunTimeout)
	}
	return s.findTimeout()
}

// findLastWrite returns the time of this tool's last write by the server's clock. Older Pods don't count. It
// is zero for an object that is new or wasn't written.
func (s *subject) findLastWrite() (at time.Time) {
	if s.latest == nil || s.Planned.Live == nil {
		return at
	}
	for _, e := range s.latest.GetManagedFields() {
		if e.Operation == metav1.ManagedFieldsOperationApply && e.Manager == s.config.FieldManager && e.Time != nil {
			at = e.Time.Time
		}
	}
	return at
}

// isResultOfWrite reports whether a Pod was created for the write that the run waits for.
func (s *subject) isResultOfWrite(pod readiness.Pod) bool {
	return pod.GetUID() == s.UID ||
		(pod.Age != readiness.Old && !pod.GetCreationTimestamp().Time.Before(s.findLastWrite()))
}

// describeDeletion says what the deletion of an object waits for.
func (s *subject) describeDeletion(u *unstructured.Unstructured) string {
	handover := s.Planned.Handover
	if handover.StopsFirst() && slices.Equal(u.GetFinalizers(), []string{metav1.FinalizerDeleteDependents}) {
		return "its Pods must end before " + handover.Successors[0].Ref.Brief() + " starts"
	}
	return readiness.DeletionHolders(u.Object)
}

// describeFailure returns the report for a subject that is explaining.
func (s *subject) describeFailure(c cause.Cause) Report {
	failed := Report{Type: Failed, Reason: s.failure.whole, Details: c.Details}
	own := s.failure.whole
	if c.IsKnown() { // it replaces the trouble that the wait has seen
		own = s.failure.own
		failed.Reason = own + "; " + c.Headline
		failed.Details = slices.DeleteFunc(c.Details, func(line string) bool { return line == c.Headline })
	}
	advice := s.adviseOnProbes(c.Trouble)
	failed.Details = append(failed.Details, advice...)
	failed.Summary = append(c.Summarize(own), advice...)
	failed.BrokenSince = c.FindBreak(s.latest, true, s.begun)
	failed.HasLog = c.Trouble.HasLog() && (c.LogQuote != "" || !s.config.ShowsLogs)
	return failed
}
