package run

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"

// newRestoringPolicy returns the policy for comparing earlier objects with the cluster.
func (compared *objectPlan) newRestoringPolicy() planner.Policy {
	policy := compared.conn.undo.Plan
	policy.Refresh = true
	policy.Restores = true
	policy.RestartsStale = compared.result.Planner.RestartsStale
	policy.RecreateRuns = compared.result.Planner.RecreateRuns
	return policy
}

// newComparer returns a planner that only tells which objects differ from the cluster.
func (compared *objectPlan) newComparer() planner.Planner {
	used := compared.result.Planner
	policy := compared.newRestoringPolicy()
	policy.Rules = used.Rules
	policy.RemoveAdded = used.RemoveAdded
	policy.RestartsStale = nil
	policy.IsPreview = used.IsPreview
	return planner.Planner{
		Cluster:     used.Cluster,
		Policy:      policy,
		Hasher:      used.Hasher,
		Masker:      used.Masker,
		ToolVersion: used.ToolVersion,
		Settings:    used.Settings,
	}
}
