package apply

import (
	"cmp"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

// The strategy of an object can limit how long it may show no activity, and how often its
// containers may fail. Only packages set these limits. Manifests have no limits, because containers
// often fail at first while another workload starts.

// markActive records activity of an object at the current time.
func (r *run) markActive(n *node) { n.moved = r.clock.Now() }

// markActiveAt records activity at a time from the cluster's clock, which may be ahead of this one.
func (r *run) markActiveAt(n *node, at time.Time) {
	switch {
	case at.After(r.clock.Now()):
		r.markActive(n)
	case at.After(n.moved):
		n.moved = at
	}
}

// watchIdle fails an object that shows no activity for longer than its limit. Activity is an update
// of the object or of its Pods, or an event about the object. Events are listed only when the limit
// is reached.
func (r *run) watchIdle(n *node) {
	limit := n.planned.Strategy.Idle
	if limit <= 0 || n.step == stepGone {
		return
	}
	r.markActive(n)
	begun := n.applied
	var check func()
	isIdle := func() bool {
		if n.phase != phaseWaiting || !n.applied.Equal(begun) {
			return false
		}
		left := limit - r.clock.Since(n.moved)
		if left > 0 {
			r.schedule(left, check)
		}
		return left <= 0
	}
	check = func() {
		if !isIdle() {
			return
		}
		r.findLastEvent(n.latest, func(at time.Time, err error) {
			r.markActiveAt(n, at)
			if isIdle() {
				r.failIdle(n, err)
			}
		})
	}
	r.schedule(limit, check)
}

// failIdle fails an object without activity. unread is the error of listing its events.
func (r *run) failIdle(n *node, unread error) {
	reason := fmt.Sprintf("no activity for %s: %s", n.planned.Strategy.Idle, r.scrub(n.planned, n.reason()))
	if unread != nil {
		reason += "; its events can't be read: " + r.describeError(n.planned, unread)
	}
	r.failWithCause(n, explanation{reason: reason})
}

// findLastEvent lists the events about an object outside the loop, and then calls found in the
// loop. The time is zero if there are no events.
func (r *run) findLastEvent(about *unstructured.Unstructured, found func(at time.Time, err error)) {
	v1 := corev1.SchemeGroupVersion
	mapping := cluster.Mapping{GVR: v1.WithResource("events"), GVK: v1.WithKind("Event"), Namespaced: true}
	options := cluster.ListOptions{
		Namespace:     cmp.Or(about.GetNamespace(), metav1.NamespaceDefault),
		FieldSelector: "involvedObject.uid=" + string(about.GetUID()),
	}
	go func() {
		events, err := r.exec.Client.List(r.work, mapping, options)
		var last time.Time
		for _, event := range events {
			if at := readiness.EventOf(event.Object).Last; at.After(last) {
				last = at
			}
		}
		r.post(func() { found(last, err) })
	}()
}

// countOwnFailures applies the failure limit to an object that is a Pod itself.
func (r *run) countOwnFailures(n *node) {
	if n.planned.Ref.GroupKind() == (schema.GroupKind{Kind: "Pod"}) {
		r.limitFailures(n, countPodFailures([]*unstructured.Unstructured{n.latest}, time.Time{}))
	}
}

// countFailures applies the failure limit to the Pods of a workload, and records their activity.
func (r *run) countFailures(n *node, pods []*unstructured.Unstructured) {
	for _, pod := range pods {
		for _, e := range pod.GetManagedFields() {
			if e.Time != nil {
				r.markActiveAt(n, e.Time.Time)
			}
		}
	}
	r.limitFailures(n, countPodFailures(pods, r.lastWriteTime(n)))
}

// limitFailures fails an object whose containers have failed more often than it allows.
func (r *run) limitFailures(n *node, failures int) {
	perReplica := n.planned.Strategy.FailuresAllowed
	if perReplica == nil || n.phase != phaseWaiting {
		return
	}
	if limit := *perReplica * max(1, readReplicas(n.latest)); failures > limit {
		r.failWithCause(n, explanation{reason: fmt.Sprintf("its containers have failed too often (failures: %d, allowed: %d): %s",
			failures, limit, r.scrub(n.planned, n.reason()))})
	}
}

// lastWriteTime is the time of this tool's last write by the server's clock. Older Pods don't count. It
// is zero for an object that is new or wasn't written.
func (r *run) lastWriteTime(n *node) time.Time {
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

func readReplicas(u *unstructured.Unstructured) int {
	for _, field := range []string{"replicas", "parallelism"} {
		if n, ok, _ := unstructured.NestedInt64(u.Object, "spec", field); ok {
			return int(n)
		}
	}
	return 1
}

// countPodFailures counts the failures of containers in Pods created since a time. Pods that have failed
// or are being deleted don't count: their controller decides whether to replace them.
func countPodFailures(pods []*unstructured.Unstructured, since time.Time) int {
	count := 0
	for _, pod := range pods {
		phase, _, _ := unstructured.NestedString(pod.Object, "status", "phase")
		if phase == "Failed" || pod.GetDeletionTimestamp() != nil || pod.GetCreationTimestamp().Time.Before(since) {
			continue
		}
		for _, field := range []string{"initContainerStatuses", "containerStatuses"} {
			list, _, _ := unstructured.NestedSlice(pod.Object, "status", field)
			for _, item := range list {
				status, _ := item.(map[string]any)
				count += countContainerFailures(status)
			}
		}
	}
	return count
}

// countContainerFailures counts the back-offs and failed pulls of a container. The kubelet restarts a
// container at once after its first crash, so a crashed container has as many back-offs as
// restarts. A container that runs again has no failures, so that a later run can wait for it.
func countContainerFailures(status map[string]any) int {
	restarts, _, _ := unstructured.NestedInt64(status, "restartCount")
	if code, _, _ := unstructured.NestedInt64(status, "state", "terminated", "exitCode"); code != 0 {
		return int(restarts)
	}
	switch reason, _, _ := unstructured.NestedString(status, "state", "waiting", "reason"); reason {
	case "CrashLoopBackOff":
		return max(1, int(restarts))
	case "ErrImagePull":
		return 1
	case "ImagePullBackOff", "ErrImageNeverPull": // a back-off follows a failed pull; the other error is final
		return 2
	default:
		return 0
	}
}
