package apply

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// isUnconfirmedWorkload reports whether the wait for an object with Pods has ended with a pause or without a verdict.
func (n *node) isUnconfirmedWorkload() bool {
	o := n.planned
	return n.isUnconfirmed &&
		(kinds.IsWorkload(o.Ref) || len(kinds.Containers(kinds.PodSpec(o.Ref, o.Desired.Body))) > 0)
}

// replacesDeleted reports whether a workload may take the place of one that the plan deletes.
func replacesDeleted(p *plan.Plan, n *node) bool {
	return slices.ContainsFunc(p.Objects, func(old *plan.Object) bool {
		isLasting := kinds.IsWorkload(old.Ref) && !kinds.FindWorkload(old.Ref.GroupKind()).Ends
		return old.Op == plan.OpDelete && isLasting && mayReplace(n.planned, old)
	})
}

// mayReplace errs towards true, which only postpones a deletion. A workload that hasn't changed since its creation
// may replace any other. An older one must resemble the other one.
func mayReplace(next, old *plan.Object) bool {
	live := (unstructured.Unstructured{Object: next.Live})
	if live.GetGeneration() <= 1 {
		return true
	}
	traits := listTraits(old, old.Live)
	return slices.ContainsFunc(listTraits(next, next.Desired.Body), func(trait string) bool {
		return slices.Contains(traits, trait)
	})
}

// listTraits returns the name, the labels of the selector and the image names of a workload.
func listTraits(o *plan.Object, body map[string]any) []string {
	traits := []string{"name " + o.Ref.Name}
	for key, value := range kinds.ReadLabels(fields.MapAt(body, "spec", "selector", "matchLabels")) {
		traits = append(traits, "label "+key+"="+value)
	}
	for _, image := range kinds.ListImageNames(o.Ref, body) {
		traits = append(traits, "image "+image)
	}
	return traits
}

// holdsTraffic reports whether an Ingress, a route or a Service still waits for the Pods of a workload.
func (n *node) holdsTraffic() bool {
	return slices.ContainsFunc(n.dependants, func(d dependant) bool { return !d.isResolved && d.isTraffic() })
}

func (d dependant) isTraffic() bool {
	return d.edge.Origin == order.Preferred &&
		d.edge.Need > order.NeedApplied &&
		d.node.planned != nil &&
		d.node.planned.Handover.MovesTraffic
}
