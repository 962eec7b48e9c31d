package order

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// Precedence tells which objects of a plan come before another one.
type Precedence struct {
	objects []*plan.Object
	// graph is nil if the plan has no order. Check and CheckStages report that.
	graph *Graph
}

// FindPrecedence orders the objects that a plan has now.
func FindPrecedence(p *plan.Plan, stages []Stage) Precedence {
	graph, err := ForPlan(p.Objects, p.Rules)
	if err == nil {
		graph, err = graph.WithStages(stages)
	}
	if err != nil {
		return Precedence{}
	}
	return Precedence{objects: slices.Clone(p.Objects), graph: &graph}
}

// ListEarlier returns the objects that an object waits for, directly or not. Mere preferences don't count.
func (p Precedence) ListEarlier(o *plan.Object) (earlier []*plan.Object) {
	start := slices.Index(p.objects, o)
	if start < 0 {
		return nil
	}
	for _, node := range sets.List(p.graph.findNeeded(start)) {
		if node != start && node < len(p.objects) {
			earlier = append(earlier, p.objects[node])
		}
	}
	return earlier
}
