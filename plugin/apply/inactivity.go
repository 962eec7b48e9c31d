package apply

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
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

// failIdle fails an object without activity. readErr is the error of listing its events.
func (r *run) failIdle(n *node, readErr error) {
	reason := fmt.Sprintf("no activity for %s: %s", n.planned.Strategy.Idle, r.scrub(n.planned, n.reason()))
	if readErr != nil {
		reason += "; its events can't be read: " + r.describeError(n.planned, readErr)
	}
	r.failWithCause(n, explanation{reason: reason})
}

// findLastEvent lists the events about an object outside the loop, and then calls found in the
// loop. The time is zero if there are no events.
func (r *run) findLastEvent(about *unstructured.Unstructured, found func(at time.Time, err error)) {
	go func() {
		events, err := pods.NewReader(r.exec.Client).ListEvents(r.work, about)
		var last time.Time
		if len(events) > 0 {
			last = events[0].Last
		}
		r.post(func() { found(last, err) })
	}()
}

// countOwnFailures applies the failure limit to an object that is a Pod itself.
func (r *run) countOwnFailures(n *node) {
	if n.planned.Ref.GroupKind() == kinds.Pod {
		r.limitFailures(n, readiness.Pod{Unstructured: n.latest}.CountFailures())
	}
}

// countFailures applies the failure limit to each Pod of a workload, and records their activity. A sum over
// all replicas would never be reached by a rollout that stops at its first broken Pod.
func (r *run) countFailures(n *node, all []readiness.Pod) {
	failures := 0
	for _, pod := range all {
		if r.isResultOfWrite(n, pod) {
			failures = max(failures, pod.CountFailures())
		}
		for _, e := range pod.GetManagedFields() {
			if e.Time != nil {
				r.markActiveAt(n, e.Time.Time)
			}
		}
	}
	r.limitFailures(n, failures)
}

// limitFailures fails an object whose containers have failed more often than it allows.
func (r *run) limitFailures(n *node, failures int) {
	perReplica := n.planned.Strategy.FailuresAllowed
	if perReplica == nil || n.phase != phaseWaiting {
		return
	}
	limit := *perReplica
	if failures > limit {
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
