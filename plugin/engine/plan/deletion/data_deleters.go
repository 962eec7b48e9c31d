package deletion

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// judgeDataDeleter needs the flag for an object whose controller deletes other objects. Its status may lack them, or
// have a Namespace, so a list without claims proves nothing.
func (c *check) judgeDataDeleter(o *plan.Object, deleter kinds.DataDeleter) {
	text := "deleting it can make " + deleter.Action + describeInventoryClaims(deleter.Claims) + ". To keep them, " + deleter.HowToKeep
	if c.Policy.PruneProtected || !o.Op.Writes() {
		o.AddFinding(plan.Note(plan.TypeDeletion, "%s", text))
		return
	}
	o.RefuseUnless(plan.PruneProtected, text+". To delete them, use "+string(plan.PruneProtected))
}

// listInheritedClaims returns the claims in the status of the Applications that an ApplicationSet owns.
func (c *check) listInheritedClaims(ctx context.Context, o *plan.Object) (claims []object.Ref) {
	if o.Ref.GroupKind() != kinds.ArgoApplicationSet {
		return nil
	}
	applications, err := c.Pods.ListKind(ctx, kinds.ArgoApplication, o.Ref.Namespace)
	if err != nil { // the owner needs the flag even if its claims are unknown
		o.AddFinding(plan.Note(plan.TypeDeletion, "the PVCs of its Applications are unknown: %s", err))
	}
	for _, application := range applications {
		if metav1.IsControlledBy(application, &unstructured.Unstructured{Object: o.Live}) {
			deleter, _ := kinds.FindDataDeleter(application.Object)
			claims = append(claims, deleter.Claims...)
		}
	}
	return claims
}

// describeInventoryClaims names every claim, since no file of the run shows them.
func describeInventoryClaims(claims []object.Ref) string {
	if len(claims) == 0 {
		return ""
	}
	var names []string
	for _, claim := range claims {
		names = append(names, claim.Namespace+"/"+claim.Name)
	}
	return ", including " + wording.Count(len(claims), "PVC") + ": " + wording.List(names, len(names))
}
