package rollback

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// StopWritersFirst gives the strategy Recreate to each Deployment whose rolling update would start a second writer on its
// PVC. The record gets that strategy too, as with RetainClaims. It reports whether the plan has such a Deployment.
func (r *Restoration) StopWritersFirst(p *plan.Plan, read Reader) (hasChanged bool) {
	live := newVersions(p, read)
	for _, o := range p.Objects {
		if o.Ref.GroupKind() != kinds.Deployment || o.Op != plan.OpUpdate || !overlapsOnePod(o) {
			continue
		}
		claim := findWrittenClaim(o, live.before)
		i := r.findObject(o.Ref)
		if claim == "" || i < 0 {
			continue
		}
		strategy := fields.Path([]string{"spec", "strategy"})
		r.Objects[i].Body = fields.Set(r.Objects[i].Body, strategy, map[string]any{"type": "Recreate"})
		r.retained.Add(plan.Caution(plan.TypeRollback,
			"%s gets the strategy Recreate until the next apply, so that only one Pod writes to PVC %s", o.Ref.Brief(), claim).About(o.Ref))
		hasChanged = true
	}
	return hasChanged
}

// overlapsOnePod reports whether an update starts a new Pod while the only old one may still run.
func overlapsOnePod(o *plan.Object) bool {
	after := o.PredictResult()
	accepts := func(body map[string]any) bool {
		types := fields.TextAt(body, "metadata", "annotations", plan.AcceptAnnotation)
		return slices.Contains(strings.Fields(strings.ReplaceAll(types, ",", " ")), plan.AcceptSecondWriter)
	}
	return o.RestartsPods() && !accepts(o.Live) && !accepts(after) &&
		object.Field(o.Live, "spec", "replicas") == int64(1) && object.Field(after, "spec", "replicas") == int64(1) &&
		fields.TextAt(after, "spec", "strategy", "type") != "Recreate"
}

// findWrittenClaim names a PVC for one node that the old and the new Pod write to, or returns "".
func findWrittenClaim(o *plan.Object, find func(object.Ref) map[string]any) string {
	before := kinds.ListClaimUses(o.Ref, o.Live)
	for _, use := range kinds.ListClaimUses(o.Ref, o.PredictResult()) {
		wasWritten := slices.ContainsFunc(before, func(old kinds.ClaimUse) bool { return old.Name == use.Name && old.Writes })
		ref := object.Ref{Kind: kinds.PersistentVolumeClaim.Kind, Namespace: o.Ref.Namespace, Name: use.Name}
		if use.Writes && wasWritten && kinds.FindExclusiveMode(find(ref)) != "" {
			return use.Name
		}
	}
	return ""
}
