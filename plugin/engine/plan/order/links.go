package order

import (
	"errors"
	"fmt"
)

// Link is an edge that a caller adds to a graph.
type Link struct {
	// Later is the node that waits. Objects are named by their index. Added groups
	// follow the nodes of the graph.
	Later int
	Edge
}

// WithLinks adds groups and edges of the user's order. If the error
// is a *CycleError, the returned graph is the unchanged one.
func (g Graph) WithLinks(groups []string, links []Link) (Graph, error) {
	out := Graph{objects: g.objects, Warnings: g.Warnings, Nodes: make([]Node, len(g.Nodes), len(g.Nodes)+len(groups))}
	for i, n := range g.Nodes {
		out.Nodes[i] = n
		out.Nodes[i].After = append([]Edge(nil), n.After...)
	}
	for _, name := range groups {
		out.addGroup(name)
	}
	for _, l := range links {
		l.Origin = Asked
		if l.Later != l.On {
			out.Nodes[l.Later].After = append(out.Nodes[l.Later].After, l.Edge)
		}
	}
	if !out.isAcyclic() {
		out.breakCycles()
	}
	out.stopRivalsLate()
	out.separateManifests()
	sequence, err := out.sort()
	if err != nil {
		var cycle *CycleError
		if errors.As(err, &cycle) {
			return g, cycle
		}
		return g, fmt.Errorf("order the objects: %w", err)
	}
	out.Sequence = sequence
	return out, nil
}
