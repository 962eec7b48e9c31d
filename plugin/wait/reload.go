package wait

import (
	"cmp"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

// reloadWait is the time that a reloader has to restart a workload.
type reloadWait struct{ until time.Time }

func (r reloadWait) isPending(now time.Time) bool { return now.Before(r.until) }

// isReloaded reports whether the expected restart has begun.
func (s *subject) isReloaded() bool {
	return s.ExpectsReload && s.latest != nil && s.latest.GetGeneration() > s.GenerationBefore
}

// weighReload withholds a verdict that may be about the Pods from before the restart.
func (s *subject) weighReload(verdict readiness.Verdict, now time.Time) readiness.Verdict {
	isRollingOut := s.isReloaded() && verdict.State != readiness.Ready
	if s.reload.isPending(now) && !isRollingOut {
		return readiness.Verdict{Reason: "its reloader may restart it"}
	}
	return verdict
}

// expectReload lets a subject wait for its restart, also if it has already passed.
func (t *step) expectReload(given Subject) {
	s := t.find(given.ID)
	if s == nil {
		s = t.add(given)
	}
	s.ExpectsReload = true
	switch {
	case s.IsDeleted, s.state == explaining:
	case s.state == waiting:
		t.awaitReloader(s)
	default:
		t.confirmation.add(s, t.now)
		t.reopen(s)
		s.begun = t.now
		s.Live = cmp.Or(s.latest, &unstructured.Unstructured{Object: s.Planned.Live})
		t.begin(s)
	}
}

// awaitReloader gives a reloader the time of an operator's first answer.
func (t *step) awaitReloader(s *subject) {
	if !s.ExpectsReload {
		return
	}
	limit := min(readiness.MaxSilence, s.findShortestTimeout()/2)
	s.reload.until = t.now.Add(limit)
	t.whileWaiting(s, limit, func(t *step) {
		if s.reload.isPending(t.now) {
			return
		}
		verdict := s.decide(s.latest, t.now)
		if verdict.State != readiness.Ready && !s.mustWait(t.now) {
			t.end(s, Report{Type: Released})
			return
		}
		t.handleVerdict(s, verdict)
	})
}
