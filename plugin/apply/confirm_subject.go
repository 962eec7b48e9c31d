package apply

import (
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

// minReadyTime is how long a changed custom resource must stay ready. Many operators report success before they
// have tried the new spec.
const minReadyTime = 3 * time.Second

// maxReadFailures is the number of failed looks in a row after which a subject is "not checked".
const maxReadFailures = 3

// subject is a workload with new Pods, or a custom resource with a new spec.
type subject struct {
	node *node
	// readyAt is the end of its last wait. lookedAt is zero until the first look after that.
	readyAt, lookedAt time.Time
	// live is the object at the last look.
	live *unstructured.Unstructured
	// relapses counts how often it was ready, and then wasn't.
	relapses     int
	readFailures int
	containers   map[podContainer]*containerWatch
	doubt        doubt
	// hasLateAnswer is set if its operator has only answered after the wait, until the run waits again.
	hasLateAnswer bool
	// isDecided is set if it gets no further look.
	isDecided bool
}

// isAwaited reports whether the ordinary wait has the subject.
func (s *subject) isAwaited() bool { return s.node.phase != phaseSettled }

func (s *subject) isOpen() bool { return s.isAwaited() || s.doubt.exists() }

// doubt says why a subject hasn't settled. It is zero if the subject has.
type doubt struct {
	reason string
	// isRoutine is set if the user needn't know about the doubt.
	isRoutine bool
	// fault is the failure if the watch ends now, and cause is the masked trouble of a Pod. Both may be empty.
	fault, cause string
	// failedAttempt is the start of the last attempt to recover that has failed. It may be zero.
	failedAttempt time.Time
}

func (d doubt) exists() bool { return d.reason != "" }

func (d doubt) isShown() bool { return d.exists() && !d.isRoutine }

func (d doubt) describe() string { return strings.TrimSuffix(d.reason+"; "+d.cause, "; ") }

// isHopeless reports whether an attempt has failed although the rest of the run was healthy.
func (d doubt) isHopeless(lastRecovery time.Time) bool {
	return d.failedAttempt.After(lastRecovery.Add(endpointsDelay))
}

// isSetInMotion reports whether the outcome of an object needs a confirmation.
func (r *run) isSetInMotion(n *node) bool {
	policy := r.exec.Policy
	hasPassed := n.ready || n.isUnconfirmed
	isTurnedOff := policy.NoWait || n.planned.Strategy.NoWait || policy.Stuck == IgnoreStuck
	if !hasPassed || n.first == nil || isTurnedOff {
		return false
	}
	return n.operator.hasNewSpec || n.hasNewPods() || n.reload.isExpected
}

// isSpared reports whether a subject only expects a reload, and that hasn't begun.
func (n *node) isSpared(live *unstructured.Unstructured) bool {
	return !n.operator.hasNewSpec && !n.hasNewPods() && live.GetGeneration() == n.reload.generation
}

// hasNewPods reports whether the run has started Pods of a workload that must keep running.
func (n *node) hasNewPods() bool {
	o := n.planned
	if !kinds.IsWorkload(o.Ref) || runsToCompletion(o) || o.Strategy.RunsOnce {
		return false
	}
	isNew := o.Op == plan.OpCreate || o.Op == plan.OpReplace
	isChangedPod := o.Op == plan.OpUpdate && o.Ref.GroupKind() == kinds.Pod
	return isNew || isChangedPod || o.RestartsPods() || o.Awaited || n.isReloaded()
}

// needsLook saves the requests for a workload that was just seen ready, and that had no time for a restart.
func (r *run) needsLook(s *subject) bool {
	n := s.node
	switch {
	case s.isAwaited():
		return true
	case !s.lookedAt.IsZero():
		return r.clock.Since(s.lookedAt) >= lookInterval
	case n.operator.hasNewSpec, n.planned.Awaited:
		return true
	default:
		return r.clock.Since(s.readyAt) >= lookInterval || r.clock.Since(n.applied) >= podsAfter
	}
}

// examine asks the questions about one subject. Does it still have the run's values? Is it still ready? Have its
// Pods settled?
func (c *confirmation) examine(s *subject, found look) {
	r := c.run
	n := s.node
	s.lookedAt = r.clock.Now()
	switch {
	case s.isDecided, c.retriesLook(s, found.err):
	case found.isMissing && !kinds.IsWorkload(n.planned.Ref): // some operators delete a request that they have served
		s.doubt = doubt{reason: "another user or a controller has deleted it"}
		c.endWatch(s)
	case found.isMissing:
		r.reopen(n)
		r.handleMissing(n)
	case found.live == nil:
		c.endWatch(s)
	case n.isSpared(found.live):
		c.setDoubt(s, doubt{})
	case r.isOverwritten(n, found.live):
		r.reopen(n)
		r.failOverwritten(n)
	default:
		c.examineHealth(s, found)
	}
}

// retriesLook handles the error of a look, which may be nil.
func (c *confirmation) retriesLook(s *subject, err error) bool {
	if err == nil {
		s.readFailures = 0
		return false
	}
	s.readFailures++
	if cluster.IsFailedRead(err) && s.doubt.isShown() { // a failed read must not clear a doubt
		return true
	}
	if cluster.IsFailedRead(err) && s.readFailures < maxReadFailures {
		s.doubt = doubt{reason: "its last read has failed", isRoutine: true}
		return true
	}
	if !c.hasWarned {
		c.hasWarned = true
		c.run.warn(s.node, "not checked: whether it stays healthy: "+errorText(err))
	}
	return false
}

func (c *confirmation) examineHealth(s *subject, found look) {
	r := c.run
	n := s.node
	s.live = found.live
	s.hasLateAnswer = n.noteAnswer(found.live) || s.hasLateAnswer
	verdict := r.judgeReadiness(n, found.live)
	isReady := verdict.State == readiness.Ready
	var next doubt
	isAcceptedByUser := isReady && r.isRuledByUser(n, found.live)
	if !isAcceptedByUser && !verdict.IsPaused {
		next = c.watchPods(s, found)
	}
	hasRelapsed := n.ready && !isReady && !isScaled(n.latest, found.live)
	switch {
	case next.isShown():
		if hasRelapsed && next.fault == "" {
			next.fault = "it is no longer ready: " + verdict.Reason
		}
		c.setDoubt(s, next)
	case hasRelapsed || s.hasLateAnswer:
		s.hasLateAnswer = false
		s.relapses++
		r.reopen(n)
		r.waitAtMost(n, found.live, verdict.Reason, max(c.findTimeLeft(s), lookInterval))
		r.observe(n, found.live)
	case found.isEarly:
		c.setDoubt(s, s.doubtEarlySuccess())
	default:
		c.setDoubt(s, doubt{})
	}
}

// isScaled reports whether the replica count has changed. The run doesn't wait for the work of an autoscaler.
func isScaled(before, now *unstructured.Unstructured) bool {
	return !object.Equal(object.Field(before.Object, "spec", "replicas"), object.Field(now.Object, "spec", "replicas"))
}

// isEarly reports whether a custom resource hasn't been ready for minReadyTime yet.
func (r *run) isEarly(s *subject) bool {
	return s.node.ready && s.node.operator.hasNewSpec && r.clock.Since(s.readyAt) < minReadyTime
}

func (s *subject) doubtEarlySuccess() doubt {
	early := doubt{reason: "it has only just become ready", isRoutine: true}
	if s.relapses > 1 {
		early.fault = "it doesn't stay ready: " + s.node.waitReason
	}
	return early
}
