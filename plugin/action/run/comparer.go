package run

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
)

// newRestoringPolicy returns the policy for comparing earlier objects with the cluster.
func (compared *objectPlan) newRestoringPolicy() planner.Policy {
	policy := compared.conn.undo.Plan
	policy.Refresh = true
	policy.RecreateRuns = compared.result.Planner.RecreateRuns
	return policy
}

// compareAgain only tells which earlier objects differ from the cluster.
func (compared *objectPlan) compareAgain(ctx context.Context, manifests ...planner.Input) (*planner.Result, error) {
	used := compared.result.Planner
	policy := compared.newRestoringPolicy()
	policy.Rules = used.Rules
	policy.RemoveAdded = used.RemoveAdded
	return planner.Planner{
		Cluster:     used.Cluster,
		Policy:      policy,
		Hasher:      used.Hasher,
		Masker:      used.Masker,
		ToolVersion: used.ToolVersion,
		Settings:    used.Settings,
		IsPreview:   used.IsPreview,
	}.Plan(ctx, planner.Inputs{Manifests: manifests, RuleList: planner.RollbackRules()})
}
