package plan

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/order"
)

// checkOrder checks that the objects of the plan can be ordered, and warns about change
// rules without an effect. A plan without changes needs no order.
func (p *Plan) checkOrder() {
	if p.writes() {
		graph, err := Order(p.Objects, p.rules)
		p.Warnings = append(p.Warnings, graph.Warnings...)
		p.disordered(err)
	}
}

// CheckStages checks that the plan can also keep the order of its manifests.
func (p *Plan) CheckStages(stages []order.Stage) {
	ordered := slices.ContainsFunc(stages, func(s order.Stage) bool { return len(s.After) > 0 || s.Before || s.Behind })
	if p.Disorder != nil || !ordered || !p.writes() {
		return
	}
	graph, err := Order(p.Objects, p.rules)
	if err == nil {
		_, err = graph.Staged(stages)
	}
	p.disordered(err)
}

func (p *Plan) writes() bool {
	return slices.ContainsFunc(p.Objects, func(o *Object) bool { return o.Op.Writes() })
}

func (p *Plan) disordered(err error) {
	if p.Disorder = err; err != nil {
		p.Warnings = append(p.Warnings, "the plan can't be applied: "+err.Error())
	}
}
