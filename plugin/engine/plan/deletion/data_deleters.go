package deletion

import (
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
