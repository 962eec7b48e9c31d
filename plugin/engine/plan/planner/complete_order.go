package planner

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
)

// checkOrder sets the plan's OrderErr if its objects can't be ordered, and warns about change rules
// without an effect. A plan without changes needs no order.
func checkOrder(d *Draft) {
	if d.Plan.Writes() {
		graph, err := order.ForPlan(d.Plan.Objects, d.Plan.Rules)
		d.Plan.Remarks.AddCautions(plan.TypeOrder, graph.Warnings)
		followOrder(graph, err)(d)
	}
}

// CheckStages returns the rule that sets OrderErr if a plan can't also keep the order of its manifests.
func CheckStages(list func(*plan.Plan) []order.Stage) Rule {
	return func(_ context.Context, d *Draft) (Decision, error) {
		p := d.Plan
		stages := list(p)
		isOrdered := slices.ContainsFunc(stages, func(s order.Stage) bool { return len(s.After) > 0 || s.Before || s.Written || s.Behind })
		if p.OrderErr != nil || !isOrdered || !p.Writes() {
			return nil, nil
		}
		graph, err := order.ForPlan(p.Objects, p.Rules)
		if err == nil {
			graph, err = graph.WithStages(stages)
		}
		return Decision{followOrder(graph, err)}, nil
	}
}

// followOrder tells a plan that it has no order, or which of its waits the order has dropped.
func followOrder(graph order.Graph, err error) func(*Draft) {
	return func(d *Draft) {
		d.Plan.OrderErr = err
		if err != nil {
			d.Plan.Remarks.Add(plan.Caution(plan.TypeOrder, "the plan can't be applied: %s", err))
			return
		}
		for i, o := range d.Plan.Objects {
			o.Handover = graph.WithoutOverruledWaits(i, o.Handover)
		}
	}
}
