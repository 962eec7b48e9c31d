package deletion

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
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

// listInheritedClaims returns the claims in the status of the Applications that an object owns.
func (c *check) listInheritedClaims(ctx context.Context, o *plan.Object) []object.Ref {
	applications := slice.Filter(c.cascades[o].members, func(m member) bool { return m.ref.GroupKind() == kinds.ArgoApplication })
	return slices.Concat(cluster.Map(applications, func(m member) []object.Ref {
		live, _ := c.Pods.Get(ctx, m.ref) // the owner needs the flag even if its claims are unknown
		deleter, _ := kinds.FindDataDeleter(live)
		return deleter.Claims
	})...)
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
