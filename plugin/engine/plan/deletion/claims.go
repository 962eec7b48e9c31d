package deletion

import (
	"cmp"
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// checkClaims refuses an object that takes claims or Namespaces along.
func checkClaims(_ context.Context, c *check) {
	deleted := findCascading(c.plan)
	for _, o := range c.plan.Objects {
		var claims []member
		for _, m := range c.cascades[o].members {
			switch {
			case m.isOwned && deleted[m.GetUID()] != nil: // it has its own line
			case isLastingClaim(m):
				claims = append(claims, m)
			case m.ref.GroupKind() == kinds.Namespace:
				refuseOrNote(o, "deleting it also deletes "+m.ref.String(), c.Policy.PruneProtected, plan.PruneProtected)
			}
		}
		c.judgeClaims(o, claims)
	}
}

func (c *check) judgeClaims(o *plan.Object, claims []member) {
	deletesItsClaims := o.Ref.GroupKind() == kinds.StatefulSet && kinds.DeletesClaims(o.Live, "whenDeleted")
	isAllowed := c.Policy.PruneProtected || (c.Policy.Destroys && deletesItsClaims)
	groupSize := max(len(claims), 1)
	if _, isCreated := c.findCreated(o); isCreated { // no file shows these claims, so the plan names each
		groupSize = 1
	}
	for group := range slices.Chunk(claims, groupSize) {
		refuseOrNote(o, "deleting it also deletes "+describeClaims(group), isAllowed, plan.PruneProtected)
	}
	if deletesItsClaims && c.cascades[o].lacksClaims {
		refuseOrNote(o, "deleting it also deletes its PVCs (whenDeleted: Delete), which can't be listed", isAllowed, plan.PruneProtected)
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
