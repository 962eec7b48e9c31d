package deletion

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// noteInventories says that Flux can delete what a HelmRelease or a Kustomization has installed. It refuses nothing,
// since a keep mark may protect each of these objects.
func noteInventories(_ context.Context, c *check) {
	for _, o := range c.plan.Objects {
		if isChecked(o) && kinds.DeletesInventory(o.Live) {
			o.AddFinding(plan.Note(plan.TypeDeletion,
				"deleting it can make Flux delete the objects that it installed%s. To keep them, suspend it first",
				describeInventoryClaims(kinds.ListInventoryClaims(o.Live))))
		}
	}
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
