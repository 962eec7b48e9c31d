package wait

import (
	"fmt"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
)

// The strategy of an object can limit how long it may show no activity, and how often its
// containers may fail. Only packages set these limits. Manifests have no limits, because containers
// often fail at first while another workload starts.

// noteActivity takes a time from the cluster's clock, which may be ahead of this one.
func noteActivity(s *subject, at, now time.Time) {
	switch {
	case at.After(now):
		s.lastActivity = now
	case at.After(s.lastActivity):
		s.lastActivity = at
	}
}

// watchIdle fails an object that shows no activity for longer than its limit. Activity is an update
// of the object or of its Pods, or an event about the object. Events are listed only when the limit
// is reached.
func watchIdle(t *step, s *subject) {
	if s.Planned.Strategy.Idle > 0 {
		s.lastActivity = t.now
		readEventsIfIdle(t, s)
	}
}

func findTimeUntilIdle(s *subject, now time.Time) time.Duration {
	return s.Planned.Strategy.Idle - now.Sub(s.lastActivity)
}

func readEventsIfIdle(t *step, s *subject) {
	left := findTimeUntilIdle(s, t.now)
	if left <= 0 {
		t.request(ReadEvents{ID: s.ID, Live: s.latest})
		return
	}
	begun := s.begun
	t.whileWaiting(s, left, func(t *step) {
		if s.begun.Equal(begun) {
			readEventsIfIdle(t, s)
		}
	})
}

func judgeIdle(t *step, s *subject, found LastEvent) {
	noteActivity(s, found.At, t.now)
	if findTimeUntilIdle(s, t.now) > 0 {
		readEventsIfIdle(t, s)
		return
	}
	reason := s.describe().withPrefix(fmt.Sprintf("no activity for %s: ", s.Planned.Strategy.Idle))
	if found.Err != nil {
		reason = plainReason(reason.whole + "; its events can't be read: " + t.DescribeError(s.Planned, found.Err))
	}
	t.failAtLimit(s, reason)
}

// countFailures applies the failure limit to each Pod of a workload, and notes their activity. A sum over
// all replicas would never be reached by a rollout that stops at its first broken Pod.
func countFailures(t *step, s *subject, all []readiness.Pod) {
	failures := 0
	for _, pod := range all {
		if s.isResultOfWrite(pod) {
			failures = max(failures, pod.CountFailures())
		}
		for _, e := range pod.GetManagedFields() {
			if e.Time != nil {
				noteActivity(s, e.Time.Time, t.now)
			}
		}
	}
	limitFailures(t, s, failures)
}

// limitFailures fails an object whose containers have failed more often than it allows.
func limitFailures(t *step, s *subject, failures int) {
	limit := s.Planned.Strategy.FailuresAllowed
	if limit != nil && s.state == waiting && failures > *limit {
		prefix := fmt.Sprintf("its containers have failed too often (failures: %d, allowed: %d): ", failures, *limit)
		t.failWithCause(s, s.describeLastState().withPrefix(prefix))
	}
}
