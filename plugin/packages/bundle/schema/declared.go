package schema

import (
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Undeclared returns the index of the first key of a path that the schema doesn't allow, or -1.
// "*" stands for any element. similar is a declared key that the author may have meant.
func (s *Schema) Undeclared(path []string) (index int, similar string) {
	nodes := []*node{s.root}
	for i, key := range path {
		var below []*node
		declared := map[string]any{}
		closed := false
		for _, n := range withBranches(nodes) {
			if (n.open && len(n.propertySchemas(key)) == 0) || (key == "*" && len(n.properties) > 0) {
				return -1, ""
			}
			below = append(below, n.propertySchemas(key)...)
			if key == "*" && n.items != nil {
				below = append(below, n.items)
			}
			for name := range n.properties {
				declared[name] = true
				closed = true
			}
		}
		nodes = below
		if len(below) == 0 && closed {
			return i, wording.Correct(key, slices.Sorted(maps.Keys(declared)))
		}
	}
	return -1, ""
}

// withBranches adds all other schemas for the same value.
func withBranches(nodes []*node) []*node {
	for i := 0; i < len(nodes); i++ {
		for _, b := range nodes[i].branches {
			if b.keyword != "not" && !slices.Contains(nodes, b.node) {
				nodes = append(nodes, b.node)
			}
		}
	}
	return nodes
}
