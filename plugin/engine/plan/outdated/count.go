package outdated

import (
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
)

// Rollout has the facts that decide the count of restarts in a Pod template.
type Rollout struct {
	// Count is the live one.
	Count int
	Pods  []Pod
	// ChangesTemplate is set if the run changes the template in another field.
	ChangesTemplate bool
	// ChangesValues is set if the run changes a value that the Pods read.
	ChangesValues bool
}

// Pod is an active Pod of a Rollout.
type Pod struct {
	Count      int
	Age        readiness.Age
	IsOutdated bool
}

// ChooseCount returns the count with which no outdated Pod stays. A new template isn't enough for that: it may be the
// one of the old Pods, as in a rollback. If those have the right values, they keep their count, and so they stay.
func (r Rollout) ChooseCount() int {
	hasOutdated := map[int]bool{} // by the count of the Pods that might stay
	highest := r.Count
	for _, pod := range r.Pods {
		highest = max(highest, pod.Count)
		if r.mayStay(pod) {
			hasOutdated[pod.Count] = hasOutdated[pod.Count] || pod.IsOutdated
		}
	}
	isWrong, hasPods := hasOutdated[r.Count]
	if hasPods && !isWrong {
		return r.Count
	}
	for _, count := range slices.Sorted(maps.Keys(hasOutdated)) {
		if r.ChangesValues && !hasOutdated[count] {
			return count
		}
	}
	if isWrong {
		return highest + 1
	}
	return r.Count
}

// mayStay reports whether the Pod may match the template after the run, if that has its count.
func (r Rollout) mayStay(pod Pod) bool {
	switch {
	case pod.Count != r.Count:
		return true
	case r.ChangesTemplate:
		return pod.Age != readiness.New
	}
	return pod.Age != readiness.Old
}
