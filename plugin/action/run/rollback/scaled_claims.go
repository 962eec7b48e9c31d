package rollback

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// RetainClaims gives "whenScaled: Retain" to each StatefulSet that would lose claims with its replicas. One request
// writes both fields, so Kubernetes never sees the fewer replicas with the old policy. The record gets Retain too, so
// the next apply sees a change in the files, and no drift. It reports whether the plan has such a StatefulSet.
func (r *Restoration) RetainClaims(p *plan.Plan) (hasChanged bool) {
	for _, o := range p.Objects {
		if len(o.Loss.ScaledClaims) == 0 {
			continue
		}
		i := r.findObject(o.Ref)
		if i < 0 {
			continue
		}
		r.Objects[i] = kinds.WithRetainedClaims(r.Objects[i])
		hasChanged = true
		var names []string
		for _, claim := range o.Loss.ScaledClaims {
			names = append(names, claim.Name)
		}
		r.retained.Add(plan.Caution(plan.TypeRollback,
			"%s gets whenScaled: Retain until the next apply, so that the PVCs of its removed replicas stay: %s",
			o.Ref.Brief(), wording.List(names, maxNames)).About(o.Ref))
	}
	return hasChanged
}
