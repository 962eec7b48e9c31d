package order

import (
	"fmt"
	"slices"
)

// separateManifests keeps an object from waiting for the user's order of other objects. Example: manifest
// B depends on A, and C is independent. Workloads are written after all ConfigMaps of their
// namespace. If one of them is in B, the workloads of C would wait until A is ready.
//
// So a soft built-in edge is only kept if the later object already waits for everything that the
// earlier object waits for. Groups are split accordingly.
func (g *Graph) separateManifests() {
	if !slices.ContainsFunc(g.Nodes, func(n Node) bool { return slices.ContainsFunc(n.After, isUserOrder) }) {
		return
	}
	h := g.findBlockers()
	if len(h.sets) > maxSets {
		return
	}
	waiters := make([][]place, len(g.Nodes))
	for i := range g.Nodes {
		node := &g.Nodes[i]
		if node.Object >= 0 {
			node.After = slices.DeleteFunc(node.After, func(e Edge) bool {
				return e.IsLoose() && g.Nodes[e.On].Object >= 0 && !h.contains(h.of[i], h.of[e.On])
			})
		}
		for at, e := range node.After {
			waiters[e.On] = append(waiters[e.On], place{i, at})
		}
	}
	for i, places := range waiters {
		if g.isLooseGroup(i) {
			h.split(i, places)
		}
	}
}

// maxSets limits the work for a group, which grows with the square of the number of sets.
const maxSets = 200

// place is an edge: the node and the index in its list.
type place struct{ node, at int }

// isUserOrder reports whether an edge makes an object wait by the user's order.
func isUserOrder(e Edge) bool { return e.Origin == Asked && e.Need >= NeedReady }

// isLooseGroup reports whether all edges of a group are loose.
func (g *Graph) isLooseGroup(i int) bool {
	n := g.Nodes[i]
	return n.Object < 0 && !slices.ContainsFunc(n.After, func(e Edge) bool { return !e.IsLoose() })
}

// blockers maps each node to the set of nodes that the user's order makes it wait for.
type blockers struct {
	graph *Graph
	// sets are the different sets, each sorted. The first one is empty.
	sets [][]int
	ids  map[string]int // index in sets by content
	of   []int          // index in sets by node
}

func (g *Graph) findBlockers() *blockers {
	h := &blockers{graph: g, ids: map[string]int{}, of: make([]int, len(g.Nodes))}
	h.id(nil)
	nodes, _ := g.topological()
	for _, i := range nodes {
		isObject := g.Nodes[i].Object >= 0
		var set, others []int
		for _, e := range g.Nodes[i].After {
			if isObject && isUserOrder(e) {
				set = append(set, e.On)
			}
			if !isObject || !e.IsLoose() {
				others = append(others, h.of[e.On])
			}
		}
		slices.Sort(others)
		for _, id := range slices.Compact(others) {
			set = append(set, h.sets[id]...)
		}
		slices.Sort(set)
		h.of[i] = h.id(slices.Compact(set))
	}
	return h
}

func (h *blockers) id(set []int) int {
	key := fmt.Sprint(set)
	id, known := h.ids[key]
	if !known {
		id = len(h.sets)
		h.ids[key] = id
		h.sets = append(h.sets, set)
	}
	return id
}

// contains reports whether a set contains all nodes of another one.
func (h *blockers) contains(set, other int) bool {
	for _, n := range h.sets[other] {
		if _, found := slices.BinarySearch(h.sets[set], n); !found {
			return false
		}
	}
	return true
}

// split splits a group by the sets of its members. Each waiter then waits for the parts whose sets
// its own set contains.
func (h *blockers) split(group int, waiters []place) {
	members := h.graph.Nodes[group].After
	if !slices.ContainsFunc(members, func(e Edge) bool { return h.of[e.On] != 0 }) {
		return
	}
	h.graph.Nodes[group].After = nil
	parts := map[int]int{0: group} // node by set
	sets := []int{0}
	part := func(set int) int {
		if _, known := parts[set]; !known {
			parts[set] = h.graph.addGroup(h.graph.Nodes[group].Group)
			sets = append(sets, set)
			h.of = append(h.of, set)
		}
		return parts[set]
	}
	for _, e := range members {
		node := part(h.of[e.On])
		h.graph.Nodes[node].After = append(h.graph.Nodes[node].After, e)
	}
	for _, w := range waiters {
		node := part(h.of[w.node])
		h.graph.Nodes[w.node].After[w.at].On = node
	}
	for _, set := range sets {
		for _, other := range sets {
			if set != other && h.contains(set, other) {
				after := &h.graph.Nodes[parts[set]].After
				*after = append(*after, Edge{On: parts[other], Origin: Preferred})
			}
		}
	}
}
