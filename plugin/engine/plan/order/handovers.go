package order

import (
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

const (
	// endpointsLag lets an ingress controller learn the endpoints of a Service before it gets requests for them.
	endpointsLag = 2 * time.Second
	// drainTime lets controllers and proxies follow moved traffic before the old backend is deleted.
	drainTime = 5 * time.Second
)

func hasWaits(o *Object) bool { return len(o.Handover.Waits) > 0 }

// mayFollowWorkloads reports whether an object, or one of its successors, waits for a new target.
func mayFollowWorkloads(h plan.Handover) bool {
	follows := func(o *plan.Object) bool { return mayFollowWorkloads(o.Handover) }
	return h.HasWait(plan.ForTraffic) || slices.ContainsFunc(h.Successors, follows)
}

// afterTrafficTargets lets an object that moves traffic wait for the new target. If the target fails, the traffic stays.
func afterTrafficTargets(s *orderSide) { linkTraffic(s, plan.ForTraffic, s.linkRef) }

// afterNewAddresses does the same for an object that changes an address or gives up a path. Call it after the other
// edges were added.
func afterNewAddresses(s *orderSide) { linkTraffic(s, plan.ForAddress, s.linkUnlessCyclic) }

func linkTraffic(s *orderSide, purpose plan.Purpose, link func(int, object.Ref, Edge)) {
	for _, i := range s.members {
		o := s.objects[i]
		for _, w := range o.Handover.Waits {
			if w.Purpose != purpose {
				continue
			}
			e := newWaitEdge(w, "the new target of its traffic")
			if o.Handover.Lags && w.Service != o.Ref && e.Need != NeedHalfway { // halfway, the old Pods are leaving
				e.Delay = endpointsLag
			}
			link(i, w.For, e)
		}
	}
}

func newWaitEdge(w plan.Wait, why string) Edge {
	e := Edge{Hard: true, Origin: Preferred, Why: why}
	switch w.Until {
	case plan.UntilHalfway:
		e.Need = NeedHalfway
	case plan.UntilReady, plan.UntilDeleted:
		e.Need = NeedReady
	case plan.UntilWritten:
	}
	return e
}

// findDrainTime returns how long deletions wait after the write of an object.
func findDrainTime(o *Object) time.Duration {
	if o.Handover.Lags {
		return drainTime
	}
	return 0
}

// listRivals returns the nodes of the workloads that stop first, and of the current holders of exclusive values.
func (g *Graph) listRivals() (nodes []int) {
	for i, o := range g.objects {
		if o.Handover.StopsFirst() {
			nodes = append(nodes, i)
		}
	}
	return nodes
}

// afterRivals lets an object wait until its volume, host or port is free. No rule of the user overrides that.
func afterRivals(g *Graph, stay *orderSide) {
	for _, old := range g.listRivals() {
		h := g.objects[old].Handover
		e := Edge{On: old, Need: NeedApplied, Hard: true, Why: h.Shared}
		if g.objects[old].IsRemovedFromFiles {
			e.Need = NeedDone
		}
		for _, successor := range h.Successors {
			if i, found := stay.byRef[successor.Ref]; found {
				stay.link(i, e)
			}
		}
	}
}

// afterGovernors lets an object wait for the deletions that go first. It is still written if one of them fails.
func afterGovernors(g *Graph, stay *orderSide) {
	for old, o := range g.objects {
		for _, governed := range o.Handover.Governed {
			if i, found := stay.byRef[governed.Ref]; found {
				stay.link(i, Edge{On: old, Need: NeedDone, Why: "it governs the object"})
			}
		}
	}
}

// stopRivalsLate lets a workload that stops first wait for all that its successors wait for. So the gap is short,
// and the workload stays if one of those fails. Call it after the other edges were added.
func (g *Graph) stopRivalsLate() {
	rivals := g.listRivals()
	if len(rivals) == 0 {
		return
	}
	nodes := map[object.Ref]int{}
	for i, o := range g.objects {
		nodes[o.Ref] = i
	}
	for _, old := range rivals {
		for _, successor := range listAllSuccessors(g.objects[old].Handover) {
			if i, found := nodes[successor.Ref]; found {
				g.copyEdges(i, old)
			}
		}
	}
}

// listAllSuccessors also returns the successors of successors, since a next holder may be a current holder too.
func listAllSuccessors(h plan.Handover) []*plan.Object {
	all := slices.Clone(h.Successors)
	for _, successor := range h.Successors {
		all = append(all, listAllSuccessors(successor.Handover)...)
	}
	return all
}

// givesToOtherManifest reports whether an object takes its place in the order from a successor in another manifest.
func (o *Object) givesToOtherManifest() bool {
	return slices.ContainsFunc(o.Handover.Successors, func(next *plan.Object) bool { return next.Manifest != o.Manifest })
}

// copyEdges gives one node the edges of another, except those to rivals and those that would form a cycle.
func (g *Graph) copyEdges(from, to int) {
	for _, e := range g.Nodes[from].After {
		isRival := e.On < len(g.objects) && g.objects[e.On].Handover.StopsFirst()
		if !isRival && !slices.Contains(g.Nodes[to].After, e) && !g.reaches(e.On, to) {
			g.Nodes[to].After = append(g.Nodes[to].After, e)
		}
	}
}

// WithoutOverruledWaits returns the handover of an object without the waits that have no edge, because they would form a cycle.
func (g *Graph) WithoutOverruledWaits(node int, h plan.Handover) plan.Handover {
	isOverruled := func(w plan.Wait) bool {
		return w.Purpose != plan.ForAdmission && !slices.ContainsFunc(g.Nodes[node].After, func(e Edge) bool {
			return e.On < len(g.objects) && g.objects[e.On].Ref == w.For
		})
	}
	if slices.ContainsFunc(h.Waits, isOverruled) {
		h.Waits = slice.Reject(h.Waits, isOverruled)
		h.WhyUnawaited = "the order of the run puts it first"
	}
	return h
}
