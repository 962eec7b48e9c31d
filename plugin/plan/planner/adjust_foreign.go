package planner

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// refuseForeign refuses an object that has another owner according to the policy.
func refuseForeign(_ context.Context, t *target) error {
	if foreign := t.planner.Policy.Foreign; foreign != nil && t.Op != plan.OpError {
		if reason := foreign(t.Object); reason != "" {
			t.SetOp(plan.OpRefuse, reason)
		}
	}
	return nil
}
