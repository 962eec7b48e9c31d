package rollback

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// StopWritersFirst gives the strategy Recreate to each Deployment whose rolling update would start a second writer on its
// PVC. The record gets that strategy too, as with RetainClaims. It reports whether the plan has such a Deployment.
func (r *Restoration) StopWritersFirst(p *plan.Plan, read Reader) (hasChanged bool) {
	live := newVersions(p, read)
	for _, o := range p.Objects {
		claim := o.FindContestedClaim(live.before)
		if claim == "" {
			continue
		}
		i := r.findObject(o.Ref)
		if i < 0 {
			continue
		}
		r.Objects[i].Body = plan.WithRecreate(r.Objects[i].Body)
		r.retained.Add(plan.Caution(plan.TypeRollback,
			"%s gets the strategy Recreate until the next apply, so that only one Pod writes to PVC %s", o.Ref.Brief(), claim).About(o.Ref))
		hasChanged = true
	}
	return hasChanged
}
