package planner

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// Check returns the reason to refuse the write of an object, or "". The findings are for the plan.
type Check func(ctx context.Context, d *Draft, o *plan.Object) (reason string, _ plan.Findings, _ error)

// RefuseWrites returns the rule that runs a check on each object that the plan writes.
func RefuseWrites(check Check) Rule {
	return func(ctx context.Context, d *Draft) (decided Decision, _ error) {
		for _, o := range d.Plan.Objects {
			if !o.Op.Writes() {
				continue
			}
			reason, findings, err := check(ctx, d, o)
			if err != nil {
				return nil, err
			}
			decided = append(decided, Remark(findings...))
			if reason != "" {
				decided = append(decided, SetOp(o, plan.OpRefuse, reason))
			}
		}
		return decided, nil
	}
}

// checkAdoption refuses a write that changes more than the owner of fields.
func checkAdoption(_ context.Context, _ *Draft, o *plan.Object) (string, plan.Findings, error) {
	if o.Op != plan.OpAdopt {
		return "adopting the object would change its values: apply it from files instead", nil, nil
	}
	return "", nil, nil
}

// holdBack refuses the changes that would break a link to a refused object. Each round refuses at least one
// more change, which may hold back others.
func holdBack(ctx context.Context, d *Draft) error {
	for again := d.planner.RuleList.HoldBack != nil; again; {
		holds, err := d.planner.RuleList.HoldBack(ctx, d.Plan, d.Pods)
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
