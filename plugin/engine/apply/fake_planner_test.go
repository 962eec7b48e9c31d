package apply

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// fakePlanner answers with the functions that a test sets.
type fakePlanner struct {
	replan func(ctx context.Context, o *plan.Object) (*plan.Object, error)
	proof  func(o *plan.Object, live map[string]any) string
}

// addPlanner gives the executor a planner that has no proofs.
func (h *harness) addPlanner() *fakePlanner {
	p := &fakePlanner{proof: func(*plan.Object, map[string]any) string { return "" }}
	h.exec.Planner = p
	return p
}

func (p *fakePlanner) Replan(ctx context.Context, o *plan.Object) (*plan.Object, error) {
	return p.replan(ctx, o)
}

func (p *fakePlanner) Proof(o *plan.Object, live map[string]any) string { return p.proof(o, live) }

func (*fakePlanner) Admitted(*plan.Object, map[string]any, bool) []state.Admitted { return nil }
