package deletion

import (
	"cmp"
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// checkClaims finds the claims that the cluster deletes with their owners.
func checkClaims(ctx context.Context, c *check) {
	cascading := findCascading(c.plan)
	owners := newAncestry(c.Pods, c.plan, cascading)
	taken, unread := map[*plan.Object][]*unstructured.Unstructured{}, map[string]error{}
	for _, namespace := range findNamespaces(cascading) {
		var claims []*unstructured.Unstructured
		claims, unread[namespace] = c.list(ctx, claimKind, namespace)
		for _, claim := range claims {
			if isEphemeral(claim) || claim.GetDeletionTimestamp() != nil || cascading[claim.GetUID()] != nil {
				continue
			}
			roots, _, err := owners.findRoots(ctx, claim, 0)
			if err != nil {
				c.noteUnchecked("the owners of claims in namespace "+namespace, err)
			}
			for _, o := range roots {
				taken[o] = append(taken[o], claim)
			}
		}
	}
	for _, o := range c.plan.Objects {
		if cascading[o.UID] == o {
			c.judgeClaims(o, taken[o], unread[o.Ref.Namespace])
		}
	}
}

// judgeClaims refuses an object that takes claims along. unread is set if they couldn't be listed.
func (c *check) judgeClaims(o *plan.Object, claims []*unstructured.Unstructured, unread error) {
	allowed := c.Policy.PruneProtected || c.Policy.Destroys && deletesItsClaims(o)
	switch {
	case len(claims) > 0:
		for _, claim := range claims {
			o.Dependents = append(o.Dependents, newDependent(claim, claimKind))
		}
		refuseOrNote(o, "deleting it also deletes "+describeClaims(claims), allowed, "--prune-protected")
	case unread == nil:
	case deletesItsClaims(o):
		refuseOrNote(o, "deleting it also deletes its claims (whenDeleted: Delete), which can't be listed", allowed, "--prune-protected")
	case !kinds.IsBuiltIn(o.Ref.Group): // operators own the claims of their resources
		c.noteUnchecked("claims that are deleted with their owner in namespace "+o.Ref.Namespace, unread)
	}
}

// deletesItsClaims reports whether the retention policy of a StatefulSet deletes its claims.
func deletesItsClaims(o *plan.Object) bool {
	spec := fields.MapAt(o.Live, "spec")
	return o.Ref.GroupKind() == statefulSetKind && len(fields.MapsAt(spec, "volumeClaimTemplates")) > 0 &&
		fields.TextAt(spec, "persistentVolumeClaimRetentionPolicy", "whenDeleted") == "Delete"
}

// isEphemeral reports whether a claim only lives as long as its Pod, so that every rollout deletes it.
func isEphemeral(claim *unstructured.Unstructured) bool {
	owner := metav1.GetControllerOf(claim)
	return owner != nil && owner.Kind == "Pod"
}

// findNamespaces returns the sorted namespaces of objects.
func findNamespaces(objects map[types.UID]*plan.Object) []string {
	all := sets.New[string]()
	for _, o := range objects {
		all.Insert(o.Ref.Namespace)
	}
	return sets.List(all.Delete(""))
}

// describeClaims returns a text such as "2 claims: data-0 (1Gi), data-1 (1Gi)".
func describeClaims(claims []*unstructured.Unstructured) string {
	var names []string
	for _, claim := range claims {
		size := cmp.Or(fields.TextAt(claim.Object, "status", "capacity", "storage"), fields.TextAt(claim.Object, "spec", "resources", "requests", "storage"))
		names = append(names, claim.GetName()+" ("+size+")")
	}
	return wording.Count(len(claims), "claim") + ": " + wording.List(names, maxNames)
}

func newDependent(u *unstructured.Unstructured, kind schema.GroupKind) plan.Dependent {
	return plan.Dependent{Group: kind.Group, Kind: kind.Kind, Namespace: u.GetNamespace(), Name: u.GetName(), UID: u.GetUID()}
}

// checkDowngrades refuses a rollback to a lower version of an Application with claims. Only the controller
// knows whether that version has them too.
func checkDowngrades(ctx context.Context, c *check) {
	for _, o := range c.plan.Objects {
		if !c.Policy.Restores || o.Op != plan.OpUpdate || !kinds.IsDowngrade(o.Live, o.Desired.Body) {
			continue
		}
		claims, err := c.list(ctx, claimKind, o.Ref.Namespace)
		claims = slices.DeleteFunc(claims, func(claim *unstructured.Unstructured) bool {
			app, found := prune.FindDeletingApplication(claim.Object)
			return !found || app != o.Ref
		})
		if err != nil {
			c.noteUnchecked("the claims of "+o.Ref.String(), err)
		} else if len(claims) > 0 {
			refuseOrNote(o, "its lower version may delete "+describeClaims(claims), c.Policy.PruneProtected, "--prune-protected")
		}
	}
}
