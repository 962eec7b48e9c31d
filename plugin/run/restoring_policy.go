package run

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
)

// The plans and writes that restore objects aren't shown to the user. So their policies only get the choices that are
// named here, and a new flag has no effect on them.

// newRestoringPolicy returns the policy for comparing earlier objects with the cluster.
func newRestoringPolicy(user planner.Policy) planner.Policy {
	policy := planner.ManifestPolicy()
	policy.Refresh = true
	policy.Restores = true
	policy.FieldManager = user.FieldManager
	policy.ForceConflicts = user.ForceConflicts
	policy.AdoptApplied = user.AdoptApplied
	policy.DropKappLabels = user.DropKappLabels
	policy.Recreate = user.Recreate
	policy.RecreateRuns = user.RecreateRuns
	policy.NoWait = user.NoWait
	policy.IgnoreSchema = user.IgnoreSchema
	policy.PruneProtected = user.PruneProtected
	policy.PruneDependents = user.PruneDependents
	return policy
}

// newUndoPolicy returns the policy for the writes with which --atomic restores objects. It has no limit for
// deletions, since it only deletes objects that the run has created.
func newUndoPolicy(user apply.Policy) apply.Policy {
	return apply.Policy{
		FieldManager:    user.FieldManager,
		Validation:      user.Validation,
		NoWait:          user.NoWait,
		ObjectTimeout:   user.ObjectTimeout,
		WaitTimeout:     user.WaitTimeout,
		Timeout:         user.Timeout,
		Replan:          user.Replan,
		Propagation:     user.Propagation,
		Guards:          user.Guards,
		WaitRules:       user.WaitRules,
		AwaitsOperators: user.AwaitsOperators,
		CollectLogs:     user.CollectLogs,
		Stuck:           apply.WarnIfStuck, // it must write all objects
	}
}

// newComparer returns a planner that only tells which objects differ from the cluster.
func (c *comparison) newComparer() planner.Planner {
	used := c.result.Planner
	policy := newRestoringPolicy(used.Policy)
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
