package readiness

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// DropPastProbes leaves out the failures of readiness and startup probes after which a Pod was ready. Most Pods
// have them during a normal start. The events of other objects stay.
func DropPastProbes(live *unstructured.Unstructured, events []Event) []Event {
	if len(events) == 0 || !isBarePod(live) {
		return events
	}
	readyAt := findReadyMoment(live)
	return slice.Reject(events, func(e Event) bool {
		return e.isFailedStartProbe() && !e.Last.IsZero() && !e.Last.After(readyAt)
	})
}

// findReadyMoment returns the last time at which a Pod is known to have passed its probes, or zero.
func findReadyMoment(pod *unstructured.Unstructured) time.Time {
	ready := FindCondition(pod.Object, "Ready")
	switch {
	case ready.Status == "True":
		return ready.Changed
	case hasBeenReady(ready, readPod(pod)): // the failure that has ended its readiness is a moment older than the condition
		return ready.Changed.Add(-maxStatusLag)
	}
	return time.Time{}
}

// maxProbeLag is how long before the first failed probe a program may have logged the cause.
const maxProbeLag = 10 * time.Second

// findFirstFailedProbe returns a time shortly before a running container began to fail its readiness probe. The time
// is zero unless its Pod has been ready.
func (c container) findFirstFailedProbe(ready Condition, pod *corev1.Pod) time.Time {
	probe := c.spec.ReadinessProbe
	isFailing := probe != nil && c.State.Running != nil && !c.Ready
	if !isFailing || ready.Status != "False" || !hasBeenReady(ready, pod) {
		return time.Time{}
	}
	period := time.Duration(probe.PeriodSeconds) * time.Second
	return ready.Changed.Add(-period*time.Duration(probe.FailureThreshold) - maxProbeLag)
}

// maxStatusLag is how long a kubelet may take from a failed probe to the status of the Pod.
const maxStatusLag = 3 * time.Second

func (e Event) isFailedStartProbe() bool {
	isStartProbe := strings.HasPrefix(e.Message, "Readiness probe") || strings.HasPrefix(e.Message, "Startup probe")
	return e.Reason == "Unhealthy" && isStartProbe
}
