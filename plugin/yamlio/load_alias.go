package yamlio

import (
	"fmt"

	"sigs.k8s.io/kustomize/kyaml/yaml"
)

// These are the limits for a document after its aliases are expanded: expansionFloor
// bytes, or expansionFactor times its size if that is more, and maxDepth levels. A
// "billion laughs" document of a few hundred bytes far exceeds the first ones. Some steps
// store the path of each level, so their memory grows with the square of the depth.
const (
	expansionFloor  = 16 << 20
	expansionFactor = 8
	maxDepth        = 1000
)

// boundSize refuses documents that exceed the limits. It runs before aliases are
// expanded.
func (r *reading) boundSize() {
	if n, problem := Exceeds(r.node, len(r.text)); n != nil {
		r.fault(n, "", "%s", problem)
	}
}

// Exceeds checks the limits for a document of a number of bytes: its size and depth with expanded
// aliases. It also finds anchors that contain themselves. It returns the node with the problem and
// a message, or nil if the document passes.
func Exceeds(root *yaml.Node, size int) (at *yaml.Node, problem string) {
	w := weigher{anchors: map[*yaml.Node]extent{}, limit: max(expansionFloor, expansionFactor*size)}
	total := w.weigh(root, 1)
	switch {
	case w.cycle != nil:
		return w.cycle, fmt.Sprintf("the anchor %q contains itself", w.cycle.Value)
	case w.deep != nil:
		return w.deep, fmt.Sprintf("more than %d levels of nested mappings and lists", maxDepth)
	case total.bytes > w.limit:
		return root, fmt.Sprintf("aliases expand this document to more than %d bytes", w.limit)
	}
	return nil, ""
}

// extent is the size of a node with expanded aliases. The zero value means that the node
// is still being measured.
type extent struct{ bytes, levels int }

// weigher measures nodes.
type weigher struct {
	limit   int
	anchors map[*yaml.Node]extent
	// cycle is an alias inside its own anchor, deep a node below maxDepth.
	cycle, deep *yaml.Node
}

// weigh measures a node at a level of the document. The root has level 1.
func (w *weigher) weigh(n *yaml.Node, level int) extent {
	if n.Kind == yaml.AliasNode {
		return w.alias(n, level)
	}
	total := extent{bytes: 1 + len(n.Value), levels: 1}
	if level > maxDepth {
		w.deep = n
		return total
	}
	if n.Anchor != "" {
		w.anchors[n] = extent{}
	}
	for _, child := range n.Content {
		part := w.weigh(child, level+1)
		total.bytes, total.levels = total.bytes+part.bytes, max(total.levels, 1+part.levels)
		if total.bytes > w.limit || w.cycle != nil || w.deep != nil {
			break // the result is known, and the sum can't overflow
		}
	}
	if n.Anchor != "" {
		w.anchors[n] = total
	}
	return total
}

// alias returns the size of the alias's target. An anchor precedes its aliases, so its
// size is already known, or is being computed right now.
func (w *weigher) alias(n *yaml.Node, level int) extent {
	target := w.anchors[n.Alias]
	switch {
	case target == extent{}:
		w.cycle = n
	case level+target.levels-1 > maxDepth:
		w.deep = n
	}
	return extent{bytes: min(target.bytes, w.limit+1), levels: target.levels}
}
