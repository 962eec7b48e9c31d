package order

import (
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
)

const (
	// endpointsLag lets an ingress controller learn the endpoints of a Service before it gets requests for them.
	endpointsLag = 2 * time.Second
	// drainTime lets controllers and proxies follow moved traffic before the old backend is deleted.
	drainTime = 5 * time.Second
)

// afterTrafficTargets lets an object that moves traffic wait for the new target. If the target fails, the traffic stays.
func afterTrafficTargets(s *orderSide) {
	for _, i := range s.members {
		o := s.objects[i]
		for _, w := range o.Handover.Waits {
			e := Edge{Hard: true, Origin: Preferred, Why: "the new target of its traffic"}
			switch w.Until {
			case plan.UntilDeleted:
				continue
			case plan.UntilHalfway:
				e.Need = NeedHalfway
			case plan.UntilReady:
				e.Need = NeedReady
			case plan.UntilWritten:
			}
			if o.Handover.Lags && w.Service != o.Ref && e.Need != NeedHalfway { // halfway, the old Pods are leaving
				e.Delay = endpointsLag
			}
			s.linkRef(i, w.For, e)
		}
	}
}

// findDrainTime returns how long deletions wait after the write of an object.
func findDrainTime(o *Object) time.Duration {
	if o.Handover.Lags {
		return drainTime
	}
	return 0
}

// listRivals returns the nodes of the workloads that stop first.
func (g *Graph) listRivals() (nodes []int) {
	for i, o := range g.objects {
		if o.Handover.StopsFirst() {
			nodes = append(nodes, i)
		}
	}
	return nodes
}

// afterRivals lets a workload wait until the one that it can't run beside is gone. No rule of the user overrides that.
func afterRivals(g *Graph, stay *orderSide) {
	for _, old := range g.listRivals() {
		h := g.objects[old].Handover
		for _, successor := range h.Successors {
			if i, found := stay.byRef[successor.Ref]; found {
				stay.link(i, Edge{On: old, Need: NeedDone, Hard: true, Why: h.Shared})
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
		for _, successor := range g.objects[old].Handover.Successors {
			if i, found := nodes[successor.Ref]; found {
				g.copyEdges(i, old)
			}
		}
	}
}

// copyEdges gives one node the edges of another, except those to deletions and those that would form a cycle.
func (g *Graph) copyEdges(from, to int) {
	for _, e := range g.Nodes[from].After {
		isDeletion := e.On < len(g.objects) && g.objects[e.On].Handover.StopsFirst()
		if !isDeletion && !slices.Contains(g.Nodes[to].After, e) && !g.reaches(e.On, to) {
			g.Nodes[to].After = append(g.Nodes[to].After, e)
		}
	}
}

// dropOverruledWaits removes the waits of an object that have no edge, because they would form a cycle.
func (g *Graph) dropOverruledWaits(node int, h *plan.Handover) {
	isOverruled := func(w plan.Wait) bool {
		return !slices.ContainsFunc(g.Nodes[node].After, func(e Edge) bool {
			return e.On < len(g.objects) && g.objects[e.On].Ref == w.For
		})
	}
	if slices.ContainsFunc(h.Waits, isOverruled) {
		h.Waits = slice.Reject(h.Waits, isOverruled)
		h.WhyUnawaited = "the order of the run puts it first"
	}
}
