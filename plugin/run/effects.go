package run

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/effects"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
)

// FindEffects adds the effects to the plan. With a selection, they are those of a run that only
// applies the selected objects.
func (p *Planned) FindEffects(ctx context.Context, only report.Selection) error {
	return p.findEffects(ctx, p.client, only)
}

// findEffects skips the checks that need requests if reader is nil.
func (p *Planned) findEffects(ctx context.Context, reader effects.Cluster, only report.Selection) error {
	selected := report.SelectObjects(p.Plan, only)
	p.Plan.Effects = effects.Finder{Cluster: reader, Pods: p.result.Pods, Hooks: p.releases().ListHookObjects(selected)}.Find(ctx, selected)
	p.Plan.Warnings = append(p.Plan.Warnings, effects.CheckAnnotations(selected)...)
	return ctx.Err()
}

// planWithEffects returns a new plan of the run. Requests for effects are only worth their time if
// a person or --fail-on can still stop the run.
func (r *Run) planWithEffects(ctx context.Context) (*Planned, error) {
	p, err := r.plan(ctx, r)
	if err != nil {
		return nil, err
	}
	namesEffect := slices.ContainsFunc(p.Plan.FailOn, func(word string) bool {
		return word == plan.FailOnWarning || slices.Contains(effects.Types(), word)
	})
	var reader effects.Cluster
	if namesEffect || !r.options.Agreed || r.options.DryRun {
		reader = p.client
	}
	return p, p.findEffects(ctx, reader, report.Selection{})
}
