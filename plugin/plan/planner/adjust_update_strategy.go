package planner

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
)

// applyUpdateStrategy skips or replaces a changed object if its update strategy asks for that.
func applyUpdateStrategy(ctx context.Context, t *target) error {
	differs := t.Op == plan.OpUpdate || t.Op == plan.OpReplace || t.Op == plan.OpRefuse || t.Op == plan.OpBlocked
	switch {
	case t.Strategy.Update == rules.UpdateSkip && differs:
		t.SetOp(plan.OpSkip, t.Reason)
		t.note("it is never updated: kapp.k14s.io/update-strategy is skip")
	case t.Strategy.Update == rules.AlwaysReplace && t.Op == plan.OpUpdate:
		refusal := tryReplace(ctx, t)
		if refusal != "" {
			t.SetOp(plan.OpBlocked, "not replaced, because the server refuses the new object: "+refusal)
		}
	}
	return nil
}
