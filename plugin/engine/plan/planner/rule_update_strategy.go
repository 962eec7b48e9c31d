package planner

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
)

// applyUpdateStrategy skips or replaces a changed object if its update strategy asks for that.
func (r replacement) applyUpdateStrategy(ctx context.Context, s *subject) (objectDecision, error) {
	differs := s.Op == plan.OpUpdate || s.Op == plan.OpReplace || s.Op == plan.OpRefuse || s.Op == plan.OpBlocked
	if s.Strategy.Update == rules.UpdateSkip && differs {
		f := plan.Note(plan.TypeComparison, "it is never updated: kapp.k14s.io/update-strategy is skip")
		return objectDecision{setOp(plan.OpSkip, s.Reason), note(f)}, nil
	}
	if s.Strategy.Update != rules.AlwaysReplace || s.Op != plan.OpUpdate {
		return nil, nil
	}
	if reason := r.explainKeptData(s.Object, s.planner.Policy); reason != "" {
		return objectDecision{note(plan.Note(plan.TypeComparison, "it is updated instead of replaced, because %s", reason))}, nil
	}
	d, refusal := tryReplace(ctx, s)
	if refusal != "" {
		return objectDecision{setOp(plan.OpBlocked, "not replaced, because the server refuses the new object: "+refusal)}, nil
	}
	return d, nil
}
