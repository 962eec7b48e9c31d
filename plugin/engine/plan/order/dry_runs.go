package order

import (
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// The server may refuse the dry run of an object only until the run has written other objects:
//
//	these objects → the repeated dry run → the object, and the workloads of its manifest

// addDryRuns adds a node for each repeated dry run. Call it after the user's order was added, which it never overrides.
func addDryRuns(g *Graph, stay *orderSide) {
	byManifest := map[string][]int{}
	for _, i := range stay.members {
		o := g.objects[i]
		if o.Handover.HasWait(plan.ForAdmission) {
			byManifest[o.Manifest] = append(byManifest[o.Manifest], addDryRun(g, stay, i))
		}
	}
	for _, manifest := range fields.SortedKeys(byManifest) {
		all := g.addGroup("the dry runs of manifest " + strconv.Quote(manifest))
		for _, dryRun := range byManifest[manifest] {
			stay.link(all, Edge{On: dryRun, Hard: true, Origin: Preferred})
		}
		needed := g.findNeeded(all)
		for _, i := range stay.members {
			o := g.objects[i]
			affectsPods := kinds.IsWorkload(o.Ref) || o.FollowsDryRuns
			if o.Manifest == manifest && affectsPods && !needed.Has(i) {
				stay.link(i, Edge{On: all, Hard: true, Origin: Preferred, Why: "dry runs come before workloads"})
			}
		}
	}
}

func addDryRun(g *Graph, stay *orderSide, checked int) int {
	o := g.objects[checked]
	dryRun := g.addGroup("the dry run of " + o.Ref.String())
	g.Nodes[dryRun].DryRunFor = &checked
	for _, e := range g.Nodes[checked].After {
		if g.isNeededByDryRun(o, e) {
			g.Nodes[dryRun].After = append(g.Nodes[dryRun].After, e)
		}
	}
	stay.link(checked, Edge{On: dryRun, Hard: true, Origin: Preferred, Why: "its dry run"})
	for _, w := range o.Handover.Waits {
		if w.Purpose == plan.ForAdmission {
			stay.linkUnlessCyclic(dryRun, w.For, newWaitEdge(w, "the server needs it first"))
		}
	}
	return dryRun
}

// isNeededByDryRun reports whether an edge of an object may matter to the server. The needs of a Pod template and
// the targets of traffic don't.
func (g *Graph) isNeededByDryRun(o *Object, e Edge) bool {
	if e.IsLoose() {
		return false
	}
	if e.On >= len(g.objects) {
		return true
	}
	earlier := g.objects[e.On].Ref
	if hasTemplate(o.Ref) && slices.Contains(PodNeeds(o.Ref, o.Body), earlier) {
		return false
	}
	return !slices.ContainsFunc(o.Handover.Waits, func(w plan.Wait) bool {
		return w.For == earlier && w.Purpose != plan.ForAdmission
	})
}

func hasTemplate(ref object.Ref) bool { return kinds.IsWorkload(ref) && ref.GroupKind() != kinds.Pod }

// linkDryRuns gives each dry run its place among the hooks. That of a workload comes before them, so that no
// migration runs for a refused workload. It returns the nodes that must then precede the hooks too.
func (s *stager) linkDryRuns() sets.Set[int] {
	g := s.graph
	isWorkload := func(i int) bool { return i < len(g.objects) && kinds.IsWorkload(g.objects[i].Ref) }
	early := sets.New[int]()
	for i, n := range g.Nodes {
		if n.DryRunFor == nil {
			continue
		}
		o := g.objects[*n.DryRunFor]
		hooks, hasHooks := s.before[o.Manifest]
		needed := g.findNeeded(i)
		if hasHooks && hasTemplate(o.Ref) && !slices.ContainsFunc(needed.UnsortedList(), isWorkload) {
			s.link(hooks, i, "a refused workload holds its hooks")
			early = early.Union(needed)
		}
	}
	for i, n := range g.Nodes {
		if n.DryRunFor != nil && !early.Has(i) {
			s.linkToStart(i, g.objects[*n.DryRunFor].Manifest)
		}
	}
	return early
}
