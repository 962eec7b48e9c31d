package plan

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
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

// FindContestedClaim names a PVC for one node that would get a second writer by the rollout of an update, or returns
// "". It is for the runs that can't stop on the warning. read returns a PVC, or nil.
func (o *Object) FindContestedClaim(read func(object.Ref) map[string]any) string {
	accepted := slices.Concat(ListAccepted(o.Live), ListAccepted(o.Desired.Body))
	if o.Op != OpUpdate || !o.RestartsPods() || slices.Contains(accepted, failon.SecondWriterEffect) {
		return ""
	}
	for _, claim := range o.ListOverlappedClaims() {
		if kinds.CountReplicas(o.PredictResult()) == 1 && kinds.FindExclusiveMode(read(claim)) != "" {
			return claim.Name
		}
	}
	return ""
}

// WithRecreate returns a copy of a Deployment that stops its old Pods before it starts new ones.
func WithRecreate(deployment map[string]any) map[string]any {
	return fields.Set(deployment, fields.Path([]string{"spec", "strategy"}), map[string]any{"type": "Recreate"})
}
