package planner

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// refuseForeign refuses an object that has another owner according to the policy.
func refuseForeign(_ context.Context, t *target) error {
	foreign := t.planner.Policy.Foreign
	if foreign != nil && t.Op != plan.OpError {
		reason := foreign(t.Object)
		if reason != "" {
			t.SetOp(plan.OpRefuse, reason)
		}
	}
	return nil
}
