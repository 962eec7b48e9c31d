package release

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// joinStages returns one plan with all objects of an upgrade, including its hooks. Only dev gets findings.
func (u *upgrade) joinStages(ctx context.Context, stages []*stage) *plan.Review {
	joined := plan.Plan{Context: u.Cluster.Context()}
	hooks := u.arranged.hooks()
	for _, st := range stages {
		for _, o := range st.plan.Objects {
			if hooks[o.Ref] {
				o = markAsHook(*o, string(st.name)+"-"+string(u.action()))
			}
			joined.Objects = append(joined.Objects, o)
		}
	}
	review := plan.NewReview(&joined)
	if u.IsDev {
		review.Findings = u.listFindings(ctx, stages)
	}
	return review
}

// markAsHook drops the planner's notes, which take a hook for an object that the release will track.
func markAsHook(o plan.Object, event string) *plan.Object {
	o.Hook.Events = []string{event}
	o.Findings = nil
	return &o
}

// listFindings returns the findings of a comparison. It sends requests.
func (u *upgrade) listFindings(ctx context.Context, stages []*stage) plan.Findings {
	merged := u.merge(plan.Plan{Context: u.Cluster.Context()}, stages, true)
	merged.Findings.Add(u.findEffects(ctx, merged.Plan)...)
	announcesHook := func(f plan.Finding) bool { return f.Type == plan.TypeApplication && !f.IsMistake() }
	findings := slice.Reject(merged.Findings, announcesHook)
	for _, e := range u.abandoned {
		ref := e.Key.Ref()
		const format = "%s is no longer in the templates, but stays in the cluster: %s"
		findings = append(findings, plan.Warning(plan.TypeDeletion, format, ref.Brief(), e.protected).About(ref))
	}
	return findings
}
