package planner

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// ClaimRetention gives "whenScaled: Retain" to each StatefulSet that would lose PVCs with its replicas. One request
// writes both fields, so Kubernetes never sees the fewer replicas with the old policy. The record gets Retain too, so
// the next run sees a change in the files, and no drift.
type ClaimRetention struct {
	// Select returns the names of the PVCs that must stay, given those that the write loses. If it is nil, all stay.
	Select func(ctx context.Context, o *plan.Object, lost []string) ([]string, error)
}

// Decide is a Rule for the phase Revise.
func (r ClaimRetention) Decide(ctx context.Context, d *Draft) (decided Decision, err error) {
	for _, o := range d.Plan.Objects {
		var names []string
		for _, claim := range o.ListScaledClaims() {
			names = append(names, claim.Name)
		}
		if r.Select != nil {
			names, err = r.Select(ctx, o, names)
		}
		if err != nil {
			return nil, err
		}
		if len(names) > 0 {
			decided = append(decided, Rewrite(o.Ref, kinds.WithRetainedClaims), noteRetained(o, names))
		}
	}
	return decided, nil
}
