package difference

import (
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

const (
	// minStableTime is how long a container must run until the kubelet forgets its crashes.
	minStableTime = 10 * time.Minute
	// maxReadyPods limits the cost for a large workload.
	maxReadyPods = 20
)

// listReadyPods returns other Pods of the workload that work, with those of earlier templates first. A Pod that is
// ready between two crashes doesn't count.
func (s *search) listReadyPods() []readiness.Pod {
	ready := slice.Filter(s.siblings, func(pod readiness.Pod) bool {
		_, restarted := readiness.JudgePast(pod)
		isStable := s.Now.Sub(restarted) > minStableTime
		return readiness.IsPodReady(pod.Object) && isStable && pod.GetUID() != s.trouble.Pod.GetUID()
	})
	isOld := func(pod readiness.Pod) bool { return pod.Age == readiness.Old }
	ready = slices.Concat(slice.Filter(ready, isOld), slice.Reject(ready, isOld))
	return ready[:min(len(ready), maxReadyPods)]
}
