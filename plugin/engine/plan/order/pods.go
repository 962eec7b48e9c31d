package order

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// afterReferences lets workloads wait for the objects that their Pods need to start. If such
// an object fails, the workload is skipped. For a claim it is enough to exist: its Pods wait
// by themselves until it is bound.
func afterReferences(s *orderSide) {
	for _, i := range s.members {
		for _, to := range PodNeeds(s.objects[i].Ref, s.body(i)) {
			s.linkRef(i, to, Edge{Hard: true, Why: "its Pods need it"})
		}
		for _, to := range s.objects[i].RestartSources { // these may be optional
			s.linkRef(i, to, Edge{Hard: true, Why: "it restarts for its values"})
		}
	}
}

// PodNeeds lists the objects that are written before a workload, because its Pods need them. It is nil for other kinds.
func PodNeeds(ref object.Ref, body map[string]any) []object.Ref {
	if !kinds.IsWorkload(ref) {
		return nil
	}
	return links.ListTargets(ref, body, func(l links.Link) bool { return l.Orders && !l.IsOptional })
}
