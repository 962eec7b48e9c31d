package order

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
)

// addChangeOrder adds kapp's change groups and rules to the graph of a run.
//
// It adds the user's rules first, without the preferred built-in edges. Any cycle then comes from
// the user's rules, and the sort reports it. Rules with ignoreIfCyclical follow by descending
// weight, unless they create a cycle. The default rules come last.
func addChangeOrder(g *Graph, order rules.ChangeOrder) {
	a := changeAdder{graph: g, members: order.Members, gates: map[gate]int{}, insiders: map[ownGroupRelation]int{}}
	var optional, defaults []rules.Relation
	aside := g.takePreferred(order.Relations)
	for _, r := range order.Relations {
		switch {
		case !r.Optional:
			a.add(r)
		case r.Default:
			defaults = append(defaults, r)
		default:
			optional = append(optional, r)
		}
	}
	if !g.isAcyclic() {
		return
	}
	a.addByWeight(optional)
	g.restorePreferred(aside)
	if !g.isAcyclic() {
		g.breakCycles()
	}
	a.addByWeight(defaults)
}

// takePreferred removes and returns the preferred edges if the user has change rules.
func (g *Graph) takePreferred(relations []rules.Relation) [][]Edge {
	if !slices.ContainsFunc(relations, func(r rules.Relation) bool { return !r.Default }) {
		return nil
	}
	out := make([][]Edge, len(g.Nodes))
	for i := range g.Nodes {
		var firm []Edge
		for _, e := range g.Nodes[i].After {
			if e.Origin == Preferred {
				out[i] = append(out[i], e)
			} else {
				firm = append(firm, e)
			}
		}
		g.Nodes[i].After = firm
	}
	return out
}

func (g *Graph) restorePreferred(aside [][]Edge) {
	for i, edges := range aside {
		g.Nodes[i].After = append(g.Nodes[i].After, edges...)
	}
}

// gate is a node before or after all members of a group. Relations that differ in more than
// their object need gates of their own.
type gate struct {
	group               rules.ChangeGroup
	before, hard, ready bool
	origin              Origin
}

func gateKey(r rules.Relation) gate {
	origin := Asked
	switch {
	case r.Default && r.Optional:
		origin = Preferred
	case r.Default:
		origin = Required
	}
	return gate{group: r.Group, before: r.Before, hard: !r.Optional, ready: r.Ready, origin: origin}
}

type changeAdder struct {
	graph   *Graph
	members map[rules.ChangeGroup][]int
	gates   map[gate]int
	// insiders counts the relations of objects to their own group.
	insiders map[ownGroupRelation]int
	// undo lists the edges that the current weight has added.
	undo []addedEdge
}

// addedEdge is the last edge of a node. member is set for an edge between a gate and a member
// of its group.
type addedEdge struct {
	later, on int
	member    bool
}

func (a *changeAdder) link(later, on int, why string, k gate, member bool) {
	if later == on {
		return
	}
	e := Edge{On: on, Hard: k.hard, Origin: k.origin, Why: why}
	if k.ready {
		e.Need = NeedReady
	}
	a.graph.Nodes[later].After = append(a.graph.Nodes[later].After, e)
	a.undo = append(a.undo, addedEdge{later: later, on: on, member: member})
}

// add relates an object to a group through a gate of the group. An object of the group
// itself would be on both sides of the gate, so it gets an edge to each other member.
func (a *changeAdder) add(r rules.Relation) {
	members := a.members[r.Group]
	_, inside := slices.BinarySearch(members, r.Object)
	switch {
	case len(members) == 0:
	case inside:
		a.addInside(r, members)
	case r.Before:
		a.link(a.gate(r), r.Object, r.Why, gateKey(r), false)
	default:
		a.link(r.Object, a.gate(r), r.Why, gateKey(r), false)
	}
}

// addInside relates an object to the other members of its group. Two objects that must both come
// last already form a cycle, so large groups get no further edges.
func (a *changeAdder) addInside(r rules.Relation, members []int) {
	key := ownGroupRelation{gate: gateKey(r), weight: r.Weight}
	a.insiders[key]++
	if a.insiders[key] > 2 && len(members) > maxTrials/10 {
		return
	}
	for _, m := range members {
		a.direct(r, m)
	}
}

// ownGroupRelation identifies relations of objects to their own group.
type ownGroupRelation struct {
	gate
	weight int
}

// direct relates an object to one member of the group.
func (a *changeAdder) direct(r rules.Relation, member int) {
	later := r.Object
	earlier := member
	if r.Before {
		later = member
		earlier = r.Object
	}
	a.link(later, earlier, r.Why, gateKey(r), false)
}

// gate returns the gate of a relation. The first call adds it.
func (a *changeAdder) gate(r rules.Relation) int {
	key := gateKey(r)
	at, ok := a.gates[key]
	if ok {
		return at
	}
	name := "group " + r.Group.Name
	if r.Before {
		name = "the predecessors of group " + r.Group.Name
	}
	at = a.graph.addGroup(name)
	a.gates[key] = at
	for _, m := range a.members[r.Group] {
		if r.Before {
			a.link(m, at, name, key, true)
		} else {
			a.link(at, m, name, key, true)
		}
	}
	return at
}

// maxTrials limits how many edges are tried one by one. Each trial walks the whole graph.
const maxTrials = 1000

// addByWeight adds relations that must not create a cycle, the highest weight first.
func (a *changeAdder) addByWeight(relations []rules.Relation) {
	for len(relations) > 0 {
		n := 1
		for n < len(relations) && relations[n].Weight == relations[0].Weight {
			n++
		}
		a.addOptional(relations[:n])
		relations = relations[n:]
	}
}

// addOptional adds relations of one weight. If they create a cycle, it tries them edge by edge. If
// there are too many for that, it removes the edges on cycles.
func (a *changeAdder) addOptional(relations []rules.Relation) {
	gates := len(a.graph.Nodes)
	a.undo = nil
	trials := 0
	for _, r := range relations {
		a.add(r)
		trials += len(a.members[r.Group])
	}
	switch {
	case a.graph.isAcyclic():
	case trials > maxTrials:
		a.removeCyclicEdges(true)
		if !a.graph.isAcyclic() {
			a.removeCyclicEdges(false)
		}
	default:
		a.removeLast(gates)
		a.tryEach(relations)
	}
}

// removeCyclicEdges removes the edges of the current weight whose ends are both on cycles. With membersOnly
// it removes only edges between gates and members, so the rest of a group keeps its place.
func (a *changeAdder) removeCyclicEdges(membersOnly bool) {
	onCycles := a.graph.markCycles()
	for _, edge := range slices.Backward(a.undo) {
		if onCycles[edge.later] && onCycles[edge.on] && (edge.member || !membersOnly) {
			node := &a.graph.Nodes[edge.later]
			at := slices.IndexFunc(node.After, func(e Edge) bool { return e.On == edge.on && !e.Hard })
			if at >= 0 {
				node.After = slices.Delete(node.After, at, at+1)
			}
		}
	}
}

// removeLast removes all edges of the current weight. gates is the number of nodes before it.
func (a *changeAdder) removeLast(gates int) {
	for _, edge := range slices.Backward(a.undo) {
		after := a.graph.Nodes[edge.later].After
		a.graph.Nodes[edge.later].After = after[:len(after)-1]
	}
	for key, at := range a.gates {
		if at >= gates {
			delete(a.gates, key) // it has no edges any more
		}
	}
}

// tryEach adds each edge that creates no cycle.
func (a *changeAdder) tryEach(relations []rules.Relation) {
	for _, r := range relations {
		for _, m := range a.members[r.Group] {
			later := r.Object
			earlier := m
			if r.Before {
				later = m
				earlier = r.Object
			}
			if !a.graph.reaches(earlier, later) {
				a.direct(r, m)
			}
		}
	}
}
