package run

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"

// newRestoringPolicy returns the policy for comparing earlier objects with the cluster.
func (base *basePlan) newRestoringPolicy() planner.Policy {
	policy := base.setup.undo.Plan
	policy.Refresh = true
	policy.Restores = true
	policy.RecreateRuns = base.result.Planner.RecreateRuns
	return policy
}

// newComparer returns a planner that only tells which objects differ from the cluster.
func (base *basePlan) newComparer() planner.Planner {
	used := base.result.Planner
	policy := base.newRestoringPolicy()
	policy.Rules = used.Rules
	policy.RemoveAdded = used.RemoveAdded
	policy.IsPreview = used.IsPreview
	return planner.Planner{
		Cluster:     used.Cluster,
		Policy:      policy,
		Hasher:      used.Hasher,
		ToolVersion: used.ToolVersion,
		Settings:    used.Settings,
	}
}
