package wait

import (
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// maxPullDowntime limits how long a workload stays down for an image that can't be pulled, if the planner has made its
// old Pod stop first.
const maxPullDowntime = 30 * time.Second

// failedPull follows the new Pod of such a workload.
type failedPull struct {
	// since is the first of the looks that found the pull failing. It is zero if the last one didn't.
	since time.Time
	// hasStarted stays set, since a new container may have changed the data. The old version must then not return.
	hasStarted bool
}

// checkFailedPull fails a subject early, so that the caller restores its earlier template.
func checkFailedPull(t *step, s *subject, found Pods) {
	o := s.Planned
	if !t.CanRestore || !o.Request.AddsRecreate || o.Op != plan.OpUpdate || !o.RestartsPods() {
		return
	}
	pods := slice.Filter(found.All, func(pod readiness.Pod) bool { return pod.Age == readiness.New })
	s.pull.hasStarted = s.pull.hasStarted || slices.ContainsFunc(pods, readiness.Pod.HasStarted)
	switch {
	case s.pull.hasStarted || !slices.ContainsFunc(pods, readiness.Pod.FailsToPull):
		s.pull.since = time.Time{}
	case s.pull.since.IsZero():
		s.pull.since = t.now
	case t.since(s.pull.since).Round(time.Second) >= maxPullDowntime:
		t.failWithCause(s, s.describeLastState().withPrefix("its old Pod has stopped, and the new one can't pull an image: "))
	}
}
