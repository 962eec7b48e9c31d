package planner

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// foreignOwner returns why an object must not be written because it has another owner, or "".
type foreignOwner func(*plan.Object) string

func (explain foreignOwner) refuse(_ context.Context, s *subject) (objectDecision, error) {
	if s.Op == plan.OpError {
		return nil, nil
	}
	if reason := explain(s.Object); reason != "" {
		return objectDecision{setOp(plan.OpRefuse, reason)}, nil
	}
	return nil, nil
}
