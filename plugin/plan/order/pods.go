package order

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/workload"
)

// afterReferences lets workloads wait for the objects that their Pods need to start. If such
// an object fails, the workload is skipped. For a claim it is enough to exist: its Pods wait
// by themselves until it is bound.
func afterReferences(s *orderSide) {
	for _, i := range s.members {
		ref := s.objects[i].Ref
		if !workload.Is(ref) {
			continue
		}
		pod := workload.PodSpec(ref, s.body(i))
		for _, to := range podReferences(pod) {
			to.Namespace = ref.Namespace
			s.linkRef(i, to, Edge{Hard: true, Why: "its Pods need it"})
		}
		if class := fields.TextAt(pod, "priorityClassName"); class != "" {
			s.linkRef(i, object.Ref{Group: "scheduling.k8s.io", Kind: "PriorityClass", Name: class},
				Edge{Hard: true, Why: "the class of its Pods"})
		}
	}
}

// podReferences lists the objects that a Pod needs to start, each once. Optional references
// don't count.
func podReferences(pod map[string]any) []object.Ref {
	var list []object.Ref
	for _, r := range workload.References(pod) {
		if ref := (object.Ref{Kind: r.Kind, Name: r.Name}); !r.Optional && !slices.Contains(list, ref) {
			list = append(list, ref)
		}
	}
	return list
}
