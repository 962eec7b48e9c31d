package apply

import (
	"fmt"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

// A departing workload runs until the new ones are ready. If they need its room, the run only waits for its timeout.

// lackOfRoom matches the reasons of the scheduler and of admission that other Pods can cause.
var lackOfRoom = regexp.MustCompile(`Insufficient |Too many pods|anti-affinity|free ports|topology spread|volume count|exceeded quota`)

// listOccupants returns the departing workloads that still run while the run waits for a new workload. It
// prefers those that have its images.
func (r *run) listOccupants(n *node) []object.Ref {
	o := n.planned
	isNew := o.Op == plan.OpCreate || o.Awaited
	if !isNew || !rollsOut(o.Ref) || n.hasNamedOccupants {
		return nil
	}
	var all, similar []object.Ref
	images := kinds.ListImageNames(o.Ref, o.Desired.Body)
	for _, old := range r.outgoing() {
		switch {
		case slices.Equal(images, kinds.ListImageNames(old.Ref, old.Live)):
			similar = append(similar, old.Ref)
		case old.Ref.Namespace == o.Ref.Namespace:
			all = append(all, old.Ref)
		}
	}
	if len(similar) > 0 {
		return similar
	}
	return all
}

func rollsOut(ref object.Ref) bool { return kinds.FindWorkload(ref.GroupKind()).RollsOut }

// lacksRoom reports whether the cluster can't schedule or admit a Pod of a workload. It runs outside the loop.
func (r *run) lacksRoom(reader *pods.Reader, live *unstructured.Unstructured, all []readiness.Pod) bool {
	for _, pod := range all {
		scheduled := readiness.FindCondition(pod.Object, "PodScheduled")
		if scheduled.Status == "False" && lackOfRoom.MatchString(scheduled.Message) {
			return true
		}
	}
	return lackOfRoom.MatchString(r.findRefusalOfPods(reader, live))
}

// maxOccupantsNamed limits the warnings for one workload.
const maxOccupantsNamed = 3

func (r *run) nameOccupants(n *node) {
	occupants := r.listOccupants(n)
	n.hasNamedOccupants = true
	for _, old := range occupants[:min(len(occupants), maxOccupantsNamed)] {
		r.warn(n, fmt.Sprintf("its Pods have no room, and %s keeps running meanwhile. To stop the old Pods now, run: %s",
			old.Brief(), r.plan.NewStopCommand(old)))
	}
}
