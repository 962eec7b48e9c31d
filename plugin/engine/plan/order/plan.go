package order

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
)

// ForPlan finds the order in which the objects of a plan are written and deleted. config has the
// user's groups and rules, and may be nil.
func ForPlan(objects []*plan.Object, config *rules.Config) (Graph, error) {
	settings := plan.FindOwnSettings(objects, func(o *plan.Object) bool { return o.Handover.HasWait(plan.ForAdmission) })
	in := make([]*Object, len(objects))
	for i, o := range objects {
		in[i] = &Object{
			Ref:                 o.Ref,
			Manifest:            o.Manifest,
			Body:                o.Desired.Body,
			IsRemovedFromFiles:  o.IsRemovedFromFiles(),
			Deleted:             o.Op == plan.OpDelete,
			IsInOtherManifest:   o.Ownership.IsInOtherManifest,
			Handover:            o.Handover,
			FollowsDryRuns:      settings[o] != nil,
			HasFinalizedObjects: o.Loss.HasFinalizedObjects,
			RestartSources:      o.Restart.Sources,
			BlocksNothing:       o.BlocksNothing,
		}
		if o.IsRemovedFromFiles() {
			in[i].Body = o.Live
		}
	}
	return New(in, config)
}

// Check sets the plan's OrderErr if its objects can't be ordered, and warns about change rules
// without an effect. A plan without changes needs no order.
func Check(p *plan.Plan) {
	if p.Writes() {
		graph, err := ForPlan(p.Objects, p.Rules)
		p.Findings.AddCautions(plan.TypeOrder, graph.Warnings)
		reportOrder(p, graph, err)
	}
}

// CheckStages sets the plan's OrderErr if it can't also keep the order of its manifests.
func CheckStages(p *plan.Plan, stages []Stage) {
	ordered := slices.ContainsFunc(stages, func(s Stage) bool { return len(s.After) > 0 || s.Before || s.Written || s.Behind })
	if p.OrderErr != nil || !ordered || !p.Writes() {
		return
	}
	graph, err := ForPlan(p.Objects, p.Rules)
	if err == nil {
		graph, err = graph.WithStages(stages)
	}
	reportOrder(p, graph, err)
}

// reportOrder tells a plan that it has no order, or which of its waits the order has dropped.
func reportOrder(p *plan.Plan, graph Graph, err error) {
	p.OrderErr = err
	if err != nil {
		p.Findings.Add(plan.Caution(plan.TypeOrder, "the plan can't be applied: %s", err))
		return
	}
	for i, o := range p.Objects {
		graph.dropOverruledWaits(i, &o.Handover)
	}
}
