package run

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/effects"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
)

// FindEffects adds the effects to the plan. With a selection, they are those of a run that only
// applies the selected objects.
func (p *Planned) FindEffects(ctx context.Context, only report.Selection) error {
	selected := report.SelectObjects(p.Plan, only)
	finder := effects.Finder{Cluster: p.client, Pods: p.result.Pods, Hooks: p.releases().ListHookObjects(selected)}
	for _, in := range p.inputs {
		if in.Unselected {
			finder.Unselected = append(finder.Unselected, in.Objects...)
		}
	}
	p.Plan.Effects = finder.Find(ctx, selected)
	p.Plan.Warnings = append(p.Plan.Warnings, effects.CheckAnnotations(selected)...)
	return ctx.Err()
}

// planWithEffects returns a new plan of the run.
func (r *Run) planWithEffects(ctx context.Context) (*Planned, error) {
	p, err := r.plan(ctx, r)
	if err != nil {
		return nil, err
	}
	return p, p.FindEffects(ctx, report.Selection{})
}
