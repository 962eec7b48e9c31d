package planner

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// refuseForeign refuses an object that has another owner according to the policy.
func refuseForeign(_ context.Context, s *subject) error {
	foreign := s.planner.Policy.Foreign
	if foreign != nil && s.Op != plan.OpError {
		reason := foreign(s.Object)
		if reason != "" {
			s.SetOp(plan.OpRefuse, reason)
		}
	}
	return nil
}
