package order

import (
	"container/heap"
	"slices"
	"strings"
)

// CycleError means that objects wait for each other in a cycle. None of them could start, so the
// run writes nothing.
type CycleError struct {
	// Members are objects and groups. Each waits for the next one, and the last one waits
	// for the first. Why has the reason of each.
	Members, Why []string
}

// Error returns the cycle with one line for each step.
func (e *CycleError) Error() string {
	var b strings.Builder
	b.WriteString("dependency cycle:")
	for i, m := range e.Members {
		next := e.Members[(i+1)%len(e.Members)]
		b.WriteString("\n  " + m + " waits for " + next)
		why := e.Why[i]
		if why != "" && why != m && why != next {
			b.WriteString(": " + why)
		}
	}
	return b.String()
}

// sort returns the objects in an order that the graph allows. Free objects keep the order of
// the input. The error is a *CycleError.
func (g *Graph) sort() ([]int, error) {
	nodes, open := g.topological()
	if len(nodes) < len(g.Nodes) {
		return nil, g.cycle(open)
	}
	return slices.DeleteFunc(nodes, func(i int) bool { return g.Nodes[i].Object < 0 }), nil
}

// topological returns the nodes in an order that the graph allows. It omits nodes that wait for a
// cycle. open counts the edges of each node that never opened.
func (g *Graph) topological() (nodes, open []int) {
	later := make([][]int, len(g.Nodes))
	open = make([]int, len(g.Nodes))
	free := &intHeap{}
	for i, n := range g.Nodes {
		open[i] = len(n.After)
		for _, e := range n.After {
			later[e.On] = append(later[e.On], i)
		}
		if open[i] == 0 {
			*free = append(*free, i)
		}
	}
	heap.Init(free)
	nodes = make([]int, 0, len(g.Nodes))
	for free.Len() > 0 {
		i, _ := heap.Pop(free).(int)
		nodes = append(nodes, i)
		for _, next := range later[i] {
			open[next]--
			if open[next] == 0 {
				heap.Push(free, next)
			}
		}
	}
	return nodes, open
}

// cycle finds a cycle. It starts at a blocked node and follows edges that never opened until a node
// repeats.
func (g *Graph) cycle(open []int) error {
	at := 0
	for open[at] == 0 {
		at++
	}
	met := map[int]int{}
	var track []Edge // the edge followed from each node
	var nodes []int
	for {
		if from, ok := met[at]; ok {
			return g.cycleError(nodes[from:], track[from:])
		}
		met[at] = len(nodes)
		nodes = append(nodes, at)
		for _, e := range g.Nodes[at].After {
			if open[e.On] > 0 {
				track = append(track, e)
				at = e.On
				break
			}
		}
	}
}

func (g *Graph) cycleError(nodes []int, track []Edge) error {
	err := &CycleError{}
	for i, n := range nodes {
		err.Members = append(err.Members, g.name(n))
		err.Why = append(err.Why, track[i].Why)
	}
	return err
}

// intHeap returns the smallest node first.
type intHeap []int

func (h intHeap) Len() int           { return len(h) }
func (h intHeap) Less(i, j int) bool { return h[i] < h[j] }
func (h intHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }

// Push is for container/heap.
func (h *intHeap) Push(x any) {
	i, _ := x.(int)
	*h = append(*h, i)
}

// Pop is for container/heap.
func (h *intHeap) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
