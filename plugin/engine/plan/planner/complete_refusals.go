package planner

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// Check returns the reason to refuse the write of an object, or "".
type Check func(ctx context.Context, p *plan.Plan, o *plan.Object) (string, error)

// refuseWrites runs a check, which may be nil, on each object that the plan writes.
func refuseWrites(ctx context.Context, d *draft, check Check) error {
	for _, s := range d.subjects {
		if check == nil || !s.Op.Writes() {
			continue
		}
		reason, err := check(ctx, d.plan, s.Object)
		if err != nil {
			return err
		}
		if reason != "" {
			s.SetOp(plan.OpRefuse, reason)
		}
	}
	return nil
}

// checkAdoption refuses a write that changes more than the owner of fields, if the policy allows no other.
func (p Policy) checkAdoption(_ context.Context, _ *plan.Plan, o *plan.Object) (string, error) {
	if p.OnlyAdopts && o.Op != plan.OpAdopt {
		return "adopting the object would change its values: apply it from files instead", nil
	}
	return "", nil
}

// holdBack refuses the changes that would break a link to a refused object. Each round refuses at least one
// more change, which may hold back others.
func holdBack(ctx context.Context, d *draft) error {
	for again := d.planner.FindHeldBack != nil; again; {
		holds, err := d.planner.FindHeldBack(ctx, d.plan, d.pods)
		if err != nil {
			return err
		}
		for o, hold := range holds {
			o.HoldBack(hold)
		}
		again = len(holds) > 0
	}
	return nil
}
