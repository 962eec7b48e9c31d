package readiness

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// Age says whether a Pod has the template that its workload wants.
type Age int

// The ages of a Pod.
const (
	New Age = iota
	Old
	UnknownAge // its owner can't be read
)

// Pod is a live Pod of a workload.
type Pod struct {
	*unstructured.Unstructured
	Age Age
	// Events are about the Pod, the newest first. They may be left out.
	Events []Event
}

// JudgePods returns the troubles of a workload's Pods, the most telling one first. An old Pod comes
// last, and only if it keeps the new ones from starting. A bare Pod is its own workload.
func JudgePods(workload *unstructured.Unstructured, all []Pod) []Trouble {
	observed := readObservedGeneration(workload)
	if observed > 0 && observed < workload.GetGeneration() && !isBarePod(workload) {
		return nil // it isn't known yet which Pods are new
	}
	var troubles []Trouble
	for _, pod := range all {
		t := judgeMember(workload, pod)
		if t.Reason != "" {
			troubles = append(troubles, t)
		}
	}
	ends := kinds.FindWorkload(workload.GroupVersionKind().GroupKind()).Ends
	slices.SortStableFunc(troubles, func(a, b Trouble) int {
		byAge := a.Pod.GetCreationTimestamp().Compare(b.Pod.GetCreationTimestamp().Time)
		if ends || a.rank == rankReplaced { // the last attempt counts
			byAge = -byAge
		}
		return cmp.Or(cmp.Compare(b.rank, a.rank), byAge)
	})
	return troubles
}

// judgeMember returns the trouble of a Pod if it matters to the workload.
func judgeMember(workload *unstructured.Unstructured, pod Pod) Trouble {
	kind := kinds.FindWorkload(workload.GroupVersionKind().GroupKind())
	isDeleted := pod.GetDeletionTimestamp() != nil
	isRecreated := kinds.IsRecreated(workload.Object)
	// Such a Deployment only raises its revision after the old Pods are gone, so they may pass for new ones.
	isReplaced := pod.Age == Old || counts(workload)("updatedReplicas") == 0
	switch {
	case isDeleted && isBarePod(workload):
		return Trouble{Pod: pod, Reason: "still terminating", rank: rankOld}
	case isDeleted && ((isRecreated && isReplaced) || kind.ReplacesInPlace):
		return Trouble{Pod: pod, Reason: "still terminating, and the new Pod starts only afterwards", rank: rankOld}
	case isDeleted, pod.Age == Old && !kind.ReplacesInPlace:
		return Trouble{}
	}
	t := JudgePod(pod)
	switch {
	case isBarePod(workload):
	case kind.Ends:
		if t.Fault == crashLoop { // a Job has its own limit for crashes
			t.Fault = Fault{}
		}
	case t.rank == rankReady:
		return Trouble{}
	case kinds.HasEnded(pod.Object) && pod.Age == Old:
		return Trouble{}
	case kinds.HasEnded(pod.Object): // its controller replaces it
		t.rank = rankReplaced
	case pod.Age == Old:
		t.rank = rankOld
		t.NeedsDeletion = (kind.KeepsBrokenPods && !isRecreated) || onDelete(workload)
	}
	return t
}

func isBarePod(u *unstructured.Unstructured) bool {
	return u.GroupVersionKind().GroupKind() == kinds.Pod
}
