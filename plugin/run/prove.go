package run

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// findRemaining compares the objects of an applied rollback with the cluster again. It returns those that
// still differ. Both --atomic and the command rollback end with it.
func (p *Planned) findRemaining(ctx context.Context, held locks) ([]rollback.Lost, error) {
	inputs := slices.Clone(p.inputs)
	for i, in := range inputs {
		session := held[in.Manifest]
		if session != nil {
			inputs[i].Record = in.Record.WithEntries(session.Entries())
		}
	}
	again, err := p.newComparer().Plan(ctx, inputs)
	if err != nil {
		return nil, fmt.Errorf("compare the objects with the cluster again: %w", err)
	}
	return rollback.ListRemaining(p.Plan, again.Plan), nil
}

// proveRollback returns an error unless the live objects match the target.
func (r *Run) proveRollback(ctx context.Context, held locks) error {
	remaining, err := r.planned.findRemaining(ctx, held)
	if err != nil || len(remaining) == 0 {
		return errors.Join(err, plan.UncheckedError(r.planned.Plan.Leftover))
	}
	failed := []error{fmt.Errorf("the cluster doesn't match revision %d", r.destination.Number)}
	for _, l := range remaining {
		failed = append(failed, fmt.Errorf("not rolled back: %s", l))
	}
	for _, session := range held {
		session.SetResult(state.ResultFailed)
		failed = append(failed, session.Save(ctx, false, state.Metadata{}))
	}
	return errors.Join(failed...)
}
