package wait

import (
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// checkStalled reports the progress Stalled: each Pod has its images and its configuration, and has started a container.
func checkStalled(t *step, s *subject, found Pods) {
	pods := slice.Filter(found.All, func(pod readiness.Pod) bool { return pod.GetDeletionTimestamp() == nil })
	cannotRun := func(pod readiness.Pod) bool { return !pod.HasStarted() || pod.FailsToStart() }
	switch {
	case t.Limits.Stall == 0 || s.state != waiting || !kinds.IsWorkload(s.Planned.Ref):
	case len(pods) == 0 || slices.ContainsFunc(pods, cannotRun):
		s.stalledSince = time.Time{}
	case s.stalledSince.IsZero():
		s.stalledSince = t.now
	case t.since(s.stalledSince).Round(time.Second) >= t.Limits.Stall:
		t.report(s, Report{Type: Advanced, Progress: Stalled})
	}
}
