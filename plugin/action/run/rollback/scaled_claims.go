package rollback

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// describeRetained names the StatefulSets that planner.ClaimRetention has changed.
func describeRetained(p *plan.Plan) (notes plan.Findings) {
	for _, o := range p.Objects {
		if len(o.Loss.RetainedClaims) > 0 {
			notes.Add(plan.Caution(plan.TypeRollback,
				"%s gets whenScaled: Retain until the next apply, so that the PVCs of its removed replicas stay: %s",
				o.Ref.Brief(), wording.List(o.Loss.RetainedClaims, maxNames)).About(o.Ref))
		}
	}
	return notes
}
