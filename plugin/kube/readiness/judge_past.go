package readiness

import (
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// JudgePast returns the eviction of a Pod, or else the last restart of its containers, with the time. The
// time is zero if there was neither.
func JudgePast(p Pod) (last Trouble, at time.Time) {
	if isEvicted(p.Unstructured) {
		return JudgePod(p), findLastTransition(p.Unstructured)
	}
	if p.CountRestarts() == 0 { // most Pods needn't be converted
		return Trouble{}, time.Time{}
	}
	for _, c := range listContainers(readPod(p.Unstructured)) {
		end := c.LastTerminationState.Terminated
		// An init container often retries until another workload is up.
		if end == nil || c.role == roleInit || c.RestartCount == 0 || !end.FinishedAt.After(at) {
			continue
		}
		at = end.FinishedAt.Time
		last = Trouble{Pod: p, Container: c.Name, Previous: true, Restarts: int(c.RestartCount)}
		last.Reason = c.role + " " + c.Name + ": restarted " + wording.Count(last.Restarts, "time") + ", last "
		c.addEnding(&last, end, c.selectEvents(p.Events))
	}
	return last, at
}

// CountRestarts returns the restarts of all containers.
func (p Pod) CountRestarts() (count int) {
	for _, field := range []string{"initContainerStatuses", "containerStatuses"} {
		for _, c := range fields.MapsAt(fields.MapAt(p.Object, "status"), field) {
			restarts, _ := c["restartCount"].(int64)
			count += int(restarts)
		}
	}
	return count
}

// selectEvents leaves out the events about other containers.
func (c container) selectEvents(all []Event) []Event {
	return slice.Filter(all, func(e Event) bool { return e.Container == "" || e.Container == c.Name })
}
