package order

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"
)

// breakCycles removes edges to break cycles. It removes preferred edges before the user's optional
// rules, and edges of groups before edges of objects. A late object then leaves its group, and
// other nodes still wait for the remaining members.
func (g *Graph) breakCycles() {
	for _, gives := range []func(Node, Edge) bool{
		func(n Node, e Edge) bool { return e.Origin == Preferred && !e.Hard && n.Object < 0 },
		func(_ Node, e Edge) bool { return e.Origin == Preferred && !e.Hard },
		func(_ Node, e Edge) bool { return e.Origin == Preferred },
		func(_ Node, e Edge) bool { return !e.Hard },
	} {
		onCycles := g.markCycles()
		for i := range g.Nodes {
			node := &g.Nodes[i]
			if onCycles[i] {
				node.After = slices.DeleteFunc(node.After, func(e Edge) bool {
					return onCycles[e.On] && gives(*node, e)
				})
			}
		}
		if g.isAcyclic() {
			return
		}
	}
}

// markCycles marks the nodes on cycles and between two cycles. They remain after repeatedly removing
// the nodes without incoming or outgoing edges.
func (g *Graph) markCycles() []bool {
	later := make([][]int, len(g.Nodes))
	open := make([]int, len(g.Nodes))
	waited := make([]int, len(g.Nodes))
	for i, n := range g.Nodes {
		open[i] = len(n.After)
		for _, e := range n.After {
			later[e.On] = append(later[e.On], i)
		}
	}
	left := make([]bool, len(g.Nodes))
	for i := range left {
		left[i] = true
	}
	removeFreeNodes(left, open, func(i int) []int { return later[i] })
	for i := range g.Nodes {
		for _, next := range later[i] {
			if left[next] {
				waited[i]++
			}
		}
	}
	removeFreeNodes(left, waited, func(i int) []int {
		var out []int
		for _, e := range g.Nodes[i].After {
			out = append(out, e.On)
		}
		return out
	})
	return left
}

// removeFreeNodes repeatedly removes the nodes whose count in holds is zero.
func removeFreeNodes(left []bool, holds []int, next func(int) []int) {
	var free []int
	for i := range left {
		if left[i] && holds[i] == 0 {
			free = append(free, i)
		}
	}
	for len(free) > 0 {
		i := free[len(free)-1]
		free = free[:len(free)-1]
		left[i] = false
		for _, n := range next(i) {
			holds[n]--
			if holds[n] == 0 && left[n] {
				free = append(free, n)
			}
		}
	}
}

// isAcyclic reports whether the graph has no cycle.
func (g *Graph) isAcyclic() bool {
	later := make([][]int, len(g.Nodes))
	open := make([]int, len(g.Nodes))
	var free []int
	for i, n := range g.Nodes {
		for _, e := range n.After {
			later[e.On] = append(later[e.On], i)
		}
		open[i] = len(n.After)
		if open[i] == 0 {
			free = append(free, i)
		}
	}
	done := 0
	for ; len(free) > 0; done++ {
		i := free[len(free)-1]
		free = free[:len(free)-1]
		for _, next := range later[i] {
			open[next]--
			if open[next] == 0 {
				free = append(free, next)
			}
		}
	}
	return done == len(g.Nodes)
}

// reaches reports whether one node waits for the other, directly or through others.
func (g *Graph) reaches(from, to int) bool {
	seen := make([]bool, len(g.Nodes))
	todo := []int{from}
	for len(todo) > 0 {
		i := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if i == to {
			return true
		}
		if seen[i] {
			continue
		}
		seen[i] = true
		for _, e := range g.Nodes[i].After {
			todo = append(todo, e.On)
		}
	}
	return false
}

// findNeeded returns a node and all nodes that it waits for, apart from mere preferences.
func (g *Graph) findNeeded(start int) sets.Set[int] {
	needed := sets.New(start)
	for todo := []int{start}; len(todo) > 0; todo = todo[1:] {
		n := g.Nodes[todo[0]]
		for _, e := range n.After {
			if !e.IsLoose() && !needed.Has(e.On) {
				needed.Insert(e.On)
				todo = append(todo, e.On)
			}
		}
	}
	return needed
}
