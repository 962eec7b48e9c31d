package apply

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Annotations of an object can limit how long it may stay without a change, and how often its
// containers may fail. Manifests have no such limit by default: containers often fail at first,
// because another workload isn't up yet.

// changed notes the time of a change of an object.
func (r *run) changed(n *node) { n.moved = r.clock.Now() }

// watchIdle fails an object that hasn't changed for longer than it allows.
func (r *run) watchIdle(n *node) {
	limit := n.planned.Strategy.Idle
	if limit <= 0 || n.step == stepGone {
		return
	}
	r.changed(n)
	begun := n.applied
	var look func()
	look = func() {
		if n.phase != phaseWaiting || !n.applied.Equal(begun) {
			return
		}
		if left := limit - r.clock.Since(n.moved); left > 0 {
			r.after(left, look)
			return
		}
		r.explain(n, explanation{reason: fmt.Sprintf("nothing has changed on it for %s: %s", limit, r.clean(n.planned, n.reason()))})
	}
	r.after(limit, look)
}

// countFailures fails a workload whose containers have failed more often than it allows.
// pods are the Pods of its selector.
func (r *run) countFailures(n *node, pods []*unstructured.Unstructured) {
	allowed := n.planned.Strategy.FailuresAllowed
	if allowed == nil || n.phase != phaseWaiting {
		return
	}
	replicas := max(1, replicasOf(n.latest))
	if failures := failuresOf(pods, r.writtenAt(n)); failures > *allowed*replicas {
		r.explain(n, explanation{reason: fmt.Sprintf("its containers have failed %d times, and %d are allowed (%d for each of %d replicas): %s",
			failures, *allowed*replicas, *allowed, replicas, r.clean(n.planned, n.reason()))})
	}
}

// writtenAt is the time of this tool's last write by the server's clock. Older Pods don't count. It
// is zero for an object that is new or wasn't written.
func (r *run) writtenAt(n *node) time.Time {
	var at time.Time
	if n.latest == nil || n.planned.Live == nil {
		return at
	}
	for _, e := range n.latest.GetManagedFields() {
		if e.Operation == metav1.ManagedFieldsOperationApply && e.Manager == r.exec.Policy.FieldManager && e.Time != nil {
			at = e.Time.Time
		}
	}
	return at
}

func replicasOf(u *unstructured.Unstructured) int {
	for _, field := range []string{"replicas", "parallelism"} {
		if n, ok, _ := unstructured.NestedInt64(u.Object, "spec", field); ok {
			return int(n)
		}
	}
	return 1
}

// failuresOf counts restarts, failed pulls and failed Pods, for Pods created since a time. A
// back-off follows a failed pull, so it counts twice.
func failuresOf(pods []*unstructured.Unstructured, since time.Time) int {
	count := 0
	for _, pod := range pods {
		if pod.GetCreationTimestamp().Time.Before(since) {
			continue
		}
		if phase, _, _ := unstructured.NestedString(pod.Object, "status", "phase"); phase == "Failed" {
			count++
		}
		for _, field := range []string{"initContainerStatuses", "containerStatuses"} {
			list, _, _ := unstructured.NestedSlice(pod.Object, "status", field)
			for _, item := range list {
				status, _ := item.(map[string]any)
				if n, ok := status["restartCount"].(int64); ok {
					count += int(n)
				}
				reason, _, _ := unstructured.NestedString(status, "state", "waiting", "reason")
				count += map[string]int{"ErrImagePull": 1, "ImagePullBackOff": 2, "ErrImageNeverPull": 2}[reason]
			}
		}
	}
	return count
}
