package plan

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// ListOverlappedClaims returns the PVCs that the only Pod of a Deployment and its successor would both write to, if the
// operation restarts it. maxSurge: 0 changes nothing, since a stopping Pod doesn't count against it.
func (o *Object) ListOverlappedClaims() (claims []object.Ref) {
	before := o.ReadCurrent()
	after := before
	if o.Op == OpUpdate {
		after = o.PredictResult()
	}
	isRolled := o.Ref.GroupKind() == kinds.Deployment && (o.Op == OpUpdate || o.Op == OpNone) && !kinds.IsRecreated(after)
	if !isRolled || before == nil || kinds.CountReplicas(before) != 1 || kinds.CountReplicas(after) == 0 {
		return nil
	}
	written := kinds.ListWrittenClaims(o.Ref, before)
	for _, claim := range kinds.ListWrittenClaims(o.Ref, after) {
		if slices.Contains(written, claim) {
			claims = append(claims, claim)
		}
	}
	return claims
}
