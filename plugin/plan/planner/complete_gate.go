package planner

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/deletion"
)

// checkDeletions passes all deletions and replacements through the gate of package deletion.
func checkDeletions(ctx context.Context, d *draft) {
	p := d.planner
	gate := deletion.Gate{Cluster: p.Cluster, Pods: d.pods, Policy: p.Policy.Policy, FieldManager: p.Policy.FieldManager}
	for _, in := range d.inputs {
		gate.Desired, gate.Implicit = append(gate.Desired, in.Objects...), append(gate.Implicit, in.Implicit...)
	}
	gate.FindHolder = func(ctx context.Context, ref object.Ref) (string, error) {
		if p.Claims == nil {
			return "", nil
		}
		claim, err := p.Claims.FindOutside(ctx, ref)
		return claim.Manifest, err
	}
	gate.Check(ctx, d.plan)
}
