package deletion

import (
	"cmp"
	"context"
	"errors"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// checkClaims refuses an object that takes claims, snapshots or Namespaces along, or that may do so.
func checkClaims(_ context.Context, c *check) {
	deleted := findCascading(c.plan)
	for _, o := range c.plan.Objects {
		var claims []member
		var snapshots []object.Ref
		for _, m := range c.cascades[o].members {
			switch {
			case m.isOwned && deleted[m.GetUID()] != nil: // it has its own line
			case isLastingClaim(m):
				claims = append(claims, m)
			case m.isOwned && m.ref.GroupKind() == kinds.VolumeSnapshot:
				snapshots = append(snapshots, m.ref)
			case m.ref.GroupKind() == kinds.Namespace:
				refuseOrNote(o, "deleting it also deletes "+m.ref.String(), c.Policy.PruneProtected, plan.PruneProtected)
			}
		}
		c.judgeClaims(o, claims)
		if len(snapshots) > 0 {
			refuseOrNote(o, "deleting it also deletes "+wording.List(snapshots, maxNames), c.Policy.PruneProtected, plan.PruneProtected)
		}
	}
}

func (c *check) judgeClaims(o *plan.Object, claims []member) {
	groupSize := max(len(claims), 1)
	if _, isCreated := c.findCreated(o); isCreated { // no file shows these claims, so the plan names each
		groupSize = 1
	}
	for group := range slices.Chunk(claims, groupSize) {
		refuseOrNote(o, "deleting it also deletes "+describeClaims(group), c.Policy.PruneProtected, plan.PruneProtected)
	}
	if c.hasUnlistedClaims(o) && !c.Policy.PruneProtected && o.Op.Writes() {
		c.refuseUnlisted(o)
	}
	if deleter, found := c.dataDeleters[o]; found {
		c.judgeDataDeleter(o, deleter)
	}
}

// hasUnlistedClaims reports whether an object may own claims, and a missing permission hides them. Other built-in
// kinds rarely own a claim.
func (c *check) hasUnlistedClaims(o *plan.Object) bool {
	mayOwnClaims := isCustom(o.Ref) ||
		kinds.IsDefinition(o.Ref) ||
		o.Ref.GroupKind() == kinds.Namespace ||
		kinds.DeletesClaims(o.Live, "whenDeleted")
	return mayOwnClaims && c.cascades[o].claimsErr != nil
}

// refuseUnlisted names the missing permission in the first line, and the flag in the last one.
func (c *check) refuseUnlisted(o *plan.Object) {
	request := "list PVCs"
	denied, isRequest := errors.AsType[*cluster.Error](c.cascades[o].claimsErr)
	if isRequest && denied.GroupKind != kinds.PersistentVolumeClaim {
		request = "list the kind " + denied.GroupKind.String() + ", which owns PVCs,"
	}
	place := cmp.Or(describePlace(o.Ref.Namespace), " in all namespaces")
	o.RefuseUnless(plan.PruneProtected, c.plan.Actor.DescribeDenial(request+place)+": ask for that permission\n"+
		describeRemedy("this change may delete PVCs", plan.PruneProtected))
}

// checkScaledClaims refuses a rollback that deletes the claims of a StatefulSet's replicas. For an apply, the
// warning data does that.
func checkScaledClaims(_ context.Context, c *check) {
	if !c.Policy.GuardsUpdates || c.Policy.PruneProtected {
		return
	}
	for _, o := range c.plan.Objects {
		if claims := o.ListScaledClaims(); len(claims) > 0 {
			loss := "with whenScaled: Delete, this change deletes " + wording.List(claims, maxNames)
			o.RefuseUnless(plan.PruneProtected, describeRemedy(loss, plan.PruneProtected))
		}
	}
}

func isLastingClaim(m member) bool {
	return m.ref.GroupKind() == kinds.PersistentVolumeClaim && !isEphemeralClaim(m)
}

// isEphemeralClaim reports whether a claim only lives as long as its Pod, so that every rollout deletes it.
func isEphemeralClaim(m member) bool {
	owner := metav1.GetControllerOf(m)
	return m.ref.GroupKind() == kinds.PersistentVolumeClaim && owner != nil && owner.Kind == kinds.Pod.Kind
}

// describeClaims returns a text such as "2 claims: data-0 (1Gi), data-1 (1Gi)".
func describeClaims(claims []member) string {
	var names []string
	for _, claim := range claims {
		size := cmp.Or(fields.TextAt(claim.Object, "status", "capacity", "storage"), fields.TextAt(claim.Object, "spec", "resources", "requests", "storage"))
		names = append(names, claim.GetName()+" ("+cmp.Or(size, "size unknown")+")")
	}
	return wording.Count(len(claims), "PVC") + ": " + wording.List(names, maxNames)
}

func newDependent(m member) plan.Dependent {
	return plan.Dependent{
		Group:     m.ref.Group,
		Kind:      m.ref.Kind,
		Namespace: m.ref.Namespace,
		Name:      m.ref.Name,
		UID:       m.GetUID(),
	}
}
