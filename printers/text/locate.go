package text

import (
	"strconv"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// span is a range of lines. Lines are counted from zero, and to is exclusive.
type span struct{ from, to int }

// locator finds the lines of a field path in an encoded object. It uses the positions
// from a YAML parser, so it doesn't depend on details of the encoder.
type locator struct {
	body   printers.Encoded
	finder fields.Finder
	// keys has the positions of the keys in each mapping that was visited.
	keys   map[*yamlio.Node]map[string]int
	parsed bool
	root   *yamlio.Node
}

// parse parses the text on first use, because most diffs don't need it. If the text
// can't be parsed, comments are printed as notes instead.
func (l *locator) parse() {
	l.parsed = true
	l.keys = map[*yamlio.Node]map[string]int{}
	l.root = new(yamlio.Reader).Document([]byte(l.body.Text))
}

// find returns the lines of a path.
func (l *locator) find(path fieldpath.Path) (span, bool) {
	if !l.parsed {
		l.parse()
	}
	steps := l.finder.Locate(l.body.Value, path)
	if l.root == nil || len(steps) < len(path) {
		return span{}, false
	}
	n := l.root
	at := span{0, len(l.body.Lines)}
	for _, step := range steps {
		i, nodes, ok := l.child(n, step)
		if !ok {
			return span{}, false
		}
		at = childSpan(n, i, nodes, at)
		n = n.Content[i+nodes-1]
	}
	return at, true
}

// child returns the index of a child's first node, and the number of nodes for each child.
func (l *locator) child(n *yamlio.Node, step string) (i, nodes int, ok bool) {
	if n.Kind != yamlio.MappingNode {
		i, err := strconv.Atoi(step)
		return i, 1, err == nil && i >= 0 && i < len(n.Content)
	}
	if l.keys[n] == nil {
		l.keys[n] = map[string]int{}
		for i := 0; i+1 < len(n.Content); i += 2 {
			l.keys[n][n.Content[i].Value] = i
		}
	}
	i, ok = l.keys[n][step]
	return i, 2, ok
}

// childSpan returns the lines of a child: from its first node to the beginning of the
// next child. i is the index of the child's node, and step the number of nodes for each
// child.
func childSpan(n *yamlio.Node, i, step int, at span) span {
	out := span{n.Content[i].Line - 1, at.to}
	if i+step < len(n.Content) {
		// In flow style, several children may be on one line.
		out.to = max(n.Content[i+step].Line-1, out.from+1)
	}
	return out
}
