package effects

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/placement"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// An outgoing workload is deleted after the new ones are ready. They never get ready if they need its room.

func (cv *clusterView) adviseToStop(old object.Ref) string {
	return "To stop the old Pods first, run: " + cv.plan.NewStopCommand(old)
}

// findOccupiedQuotas reports the new workloads that only fit into a quota after the deletions of the run.
func findOccupiedQuotas(ctx context.Context, cv *clusterView) (out []finding) {
	for _, c := range cv.ListChanges() {
		old, text := cv.findQuotaOccupant(ctx, c)
		if old != nil {
			out = append(out, warn(c.Ref, "has no room until %s stops: %s. %s", old.Ref.Brief(), text, cv.adviseToStop(old.Ref)))
		}
	}
	return out
}

// findQuotaOccupant returns a deleted workload whose part of a quota a new one needs, or nil.
func (cv *clusterView) findQuotaOccupant(ctx context.Context, c *view.Change) (old *view.Change, text string) {
	if !isNewWorkload(c) || len(cv.outgoing()[c.Ref.Namespace]) == 0 || cv.cluster == nil {
		return nil, ""
	}
	budgets, err := cv.findBudgets(ctx, c.Ref.Namespace)
	if err != nil { // findUnmetNeeds reports it
		return nil, ""
	}
	for _, b := range budgets {
		final := b.used + b.growth
		if b.isNew || final > b.hard || final+b.freedLast <= b.hard || b.measureGrowth(c) <= 0 {
			continue
		}
		for _, o := range cv.outgoing()[c.Ref.Namespace] {
			if cv.Deletes(o.Ref) && b.measureGrowth(cv.FindChange(o.Ref)) < 0 {
				return cv.FindChange(o.Ref), b.describe("the run", final+b.freedLast)
			}
		}
	}
	return nil, ""
}

// findOccupiedNodes reports the new workloads that a required anti-affinity keeps away from the nodes of old Pods.
func findOccupiedNodes(ctx context.Context, cv *clusterView) (out []finding) {
	repellers := map[string][]*plan.Object{}
	for namespace, all := range cv.outgoing() {
		repellers[namespace] = slice.Filter(all, func(o *plan.Object) bool {
			return len(listRepulsions(kinds.Template(o.Ref, o.Live))) > 0
		})
	}
	for _, c := range slice.Filter(cv.ListChanges(), isNewWorkload) {
		candidates := repellers[c.Ref.Namespace]
		if len(listRepulsions(kinds.Template(c.Ref, c.After))) > 0 {
			candidates = cv.outgoing()[c.Ref.Namespace]
		}
		for _, old := range candidates {
			isBlocked, err := cv.isRepelledBy(ctx, c, old)
			switch {
			case err != nil:
				out = append(out, notChecked(c.Ref, "nodes that take its Pods", err))
			case isBlocked:
				f := warn(c.Ref, "has no room until %s stops: a required anti-affinity keeps their Pods apart. %s",
					old.Ref.Brief(), cv.adviseToStop(old.Ref))
				out = append(out, f.noteIf(cv.mayGetOtherNodes(ctx)))
			}
		}
	}
	return out
}

func listRepulsions(template map[string]any) []map[string]any {
	rules := fields.MapAt(template, "spec", "affinity", "podAntiAffinity")
	return fields.MapsAt(rules, "requiredDuringSchedulingIgnoredDuringExecution")
}

// listRepellingKeys returns the topology keys in which the Pods of a template tolerate no Pod of another one.
func listRepellingKeys(template, other map[string]any, namespace string) (keys []string) {
	otherLabels := kinds.ReadLabels(fields.MapAt(other, "metadata", "labels"))
	for _, term := range listRepulsions(template) {
		namespaces, _ := term["namespaces"].([]any)
		isHere := len(namespaces) == 0 || slices.Contains(namespaces, any(namespace))
		isNarrowed := term["matchLabelKeys"] != nil || term["mismatchLabelKeys"] != nil || len(fields.MapAt(term, "namespaceSelector")) > 0
		if isHere && !isNarrowed && selects(kinds.ParseSelector(fields.MapAt(term, "labelSelector")), otherLabels) {
			keys = append(keys, fields.TextAt(term, "topologyKey"))
		}
	}
	return keys
}

// isRepelledBy reports whether the Pods of an outgoing workload leave too few nodes or zones for a new one.
func (cv *clusterView) isRepelledBy(ctx context.Context, c *view.Change, old *plan.Object) (bool, error) {
	namespace := c.Ref.Namespace
	before := kinds.Template(old.Ref, old.Live)
	after := kinds.Template(c.Ref, c.After)
	for _, key := range slices.Concat(listRepellingKeys(after, before, namespace), listRepellingKeys(before, after, namespace)) {
		free, taken, err := cv.countDomains(ctx, c, old.Ref, key)
		if err != nil {
			return false, err
		}
		needed := 1
		if slices.Contains(listRepellingKeys(after, after, namespace), key) {
			needed = c.CountPodsAfter()
		}
		if taken > 0 && (free < needed || c.Is(kinds.DaemonSet)) {
			return true, nil
		}
	}
	return false, nil
}

// countDomains counts the values of a topology key among the nodes that take a new workload.
func (cv *clusterView) countDomains(ctx context.Context, c *view.Change, old object.Ref, key string) (free, taken int, _ error) {
	nodes, err := cv.ListBefore(ctx, kinds.Node, "")
	if err != nil {
		return 0, 0, err
	}
	running, err := cv.ListPods(ctx, old.Namespace, view.Active)
	if err != nil {
		return 0, 0, err
	}
	occupied := sets.New[string]()
	for _, p := range running {
		if p.Owner == old {
			node := nodes[newRef(kinds.Node, "", fields.TextAt(p.Object, "spec", "nodeName"))]
			occupied.Insert(fields.TextAt(node, "metadata", "labels", key))
		}
	}
	demands := placement.ReadDemands(kinds.PodSpec(c.Ref, c.After))
	fitting := sets.New[string]()
	for _, node := range nodes {
		if fits, _ := demands.Fit(placement.ReadNode(node)); fits {
			fitting.Insert(fields.TextAt(node, "metadata", "labels", key))
		}
	}
	if fitting.Has("") { // a node without the label takes any number of Pods
		return len(fitting), 0, nil
	}
	return len(fitting.Difference(occupied)), len(fitting.Intersection(occupied)), nil
}
