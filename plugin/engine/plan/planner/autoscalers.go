package planner

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/handover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// findScaled lists the targets of the autoscalers in the input.
func findScaled(inputs []Input) map[object.Ref]bool {
	out := map[object.Ref]bool{}
	for _, in := range inputs {
		for _, o := range in.Objects {
			if target, scales := links.FindScaled(o.Ref(), o.Body); scales {
				out[target] = true
			}
		}
	}
	return out
}

// markLostAutoscalers marks the targets of the autoscalers that the run deletes first. An autoscaler that a guard
// keeps, or that isn't selected, still decides the count.
func markLostAutoscalers(ctx context.Context, d *Draft) {
	if !d.planner.RuleList.deletesGovernorsFirst() {
		return
	}
	targets := map[object.Ref]bool{}
	for _, e := range listPruned(d, handover.IsGovernor) {
		live := d.live[e.ref]
		target, scales := links.FindScaled(e.ref, live.Object)
		if scales && isSelected(d, e) {
			targets[target] = prune.First(newGuards(ctx, d), e.candidate(live)) == nil
		}
	}
	for _, s := range d.subjects {
		s.losesAutoscaler = targets[s.Ref] && !s.scaled
	}
}
