package readiness

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// This file says how far the start of a Pod has come.

// HasStarted reports whether any container or init container of the Pod has run.
func (p Pod) HasStarted() bool {
	return slices.ContainsFunc(listContainers(readPod(p.Unstructured)), func(c container) bool {
		return c.State.Waiting == nil || c.RestartCount > 0 || c.LastTerminationState.Terminated != nil
	})
}

// FailsToPull reports whether a container of the Pod waits for an image that its node can't get.
func (p Pod) FailsToPull() bool {
	return slices.ContainsFunc(listContainers(readPod(p.Unstructured)), func(c container) bool {
		return waitingFaults[c.waitingReason()].Text == cannotPull
	})
}

// IsPulling reports whether the kubelet has begun a pull after its last failure. The status keeps the old error
// meanwhile, so it needs the Pod's events.
func (p Pod) IsPulling() bool {
	begun := slices.IndexFunc(p.Events, func(e Event) bool { return e.Reason == "Pulling" })
	return begun >= 0 && p.FailsToPull() && !slices.ContainsFunc(p.Events, func(e Event) bool {
		return (e.Reason == "Failed" || e.Reason == "BackOff") && !e.Last.Before(p.Events[begun].Last)
	})
}

// FailsToStart reports whether a container of the Pod lacks its image or its configuration.
func (p Pod) FailsToStart() bool {
	return slices.ContainsFunc(listContainers(readPod(p.Unstructured)), container.failsToStart)
}

func (c container) failsToStart() bool { return waitingFaults[c.waitingReason()].Text != "" }

// IsDead reports whether a container waits in a fault or a back-off, and no other one is at work without being ready.
// Such work may be the conversion of data, which a deletion would destroy.
func (p Pod) IsDead() bool {
	all := listContainers(readPod(p.Unstructured))
	return slices.ContainsFunc(all, func(c container) bool { return c.failsToStart() || c.waitingReason() == "CrashLoopBackOff" }) &&
		!slices.ContainsFunc(all, func(c container) bool { return c.State.Running != nil && !c.Ready })
}

// RollsOutTo reports whether a workload is a StatefulSet that is meant to give one of its Pods the new template.
func RollsOutTo(workload *unstructured.Unstructured, pod string) bool {
	return workload.GroupVersionKind().GroupKind() == kinds.StatefulSet && !onDelete(workload) && !kinds.IsBelowPartition(workload.Object, pod)
}
