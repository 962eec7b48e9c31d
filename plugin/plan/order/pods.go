package order

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// afterReferences lets workloads wait for the objects that their Pods need to start. If such
// an object fails, the workload is skipped. For a claim it is enough to exist: its Pods wait
// by themselves until it is bound.
func afterReferences(s *orderSide) {
	for _, i := range s.members {
		ref := s.objects[i].Ref
		if !kinds.IsWorkload(ref) {
			continue
		}
		pod := kinds.PodSpec(ref, s.body(i))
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
	seen := map[object.Ref]bool{}
	for _, r := range kinds.References(pod) {
		if ref := (object.Ref{Kind: r.Kind, Name: r.Name}); !r.Optional && !seen[ref] {
			list, seen[ref] = append(list, ref), true
		}
	}
	return list
}
