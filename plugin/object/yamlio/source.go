package yamlio

import (
	"strconv"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// SourceText is a text in which objects are written. It is kept to find the lines of their fields, and
// only parsed for the first line that is needed.
type SourceText struct {
	data  []byte
	first int // line of the text's first line in the file, counted from 1

	mu sync.Mutex
	// objects has the documents and the items of lists by their first line.
	objects map[int]*Node
	// pairs has the entries of each mapping that was visited.
	pairs map[*Node]map[string]Pair
}

// NewSourceText returns the text of a whole file.
func NewSourceText(file []byte) *SourceText { return &SourceText{data: file, first: 1} }

// Source returns the source of the object that begins at a line of the file.
func (t *SourceText) Source(line int) object.Source { return source{t, line} }

type source struct {
	text  *SourceText
	begin int // line of the object in the file
}

// Line returns the line of a field in the file. A field with another value was changed
// after the text was read, for example by a patch of a kustomization.
func (s source) Line(path object.Path, value any) int {
	s.text.mu.Lock()
	defer s.text.mu.Unlock()
	root := s.text.object(s.begin)
	if root == nil {
		return s.begin
	}
	found := root.Line
	n := root
	for i, step := range path {
		key, next := s.text.child(n, step)
		if next == nil || (i == len(path)-1 && !writes(next, value)) {
			break
		}
		found = key.Line
		n = next
	}
	return found
}

// object returns the object that begins at a line, or nil if the text can't be parsed.
func (t *SourceText) object(line int) *Node {
	if t.objects == nil {
		t.objects = map[int]*Node{}
		t.pairs = map[*Node]map[string]Pair{}
		for _, d := range (&Reader{Dialect: Objects, Offset: t.first - 1}).Documents(t.data) {
			t.addObjects(d.Root)
		}
	}
	return t.objects[line]
}

// addObjects adds the items of a list, and then n itself. The first object of a line counts.
func (t *SourceText) addObjects(n *Node) {
	_, items := t.child(n, "items")
	if items != nil && items.Kind == SequenceNode {
		for _, item := range items.Content {
			t.addObjects(Resolve(item))
		}
	}
	if t.objects[n.Line] == nil {
		t.objects[n.Line] = n
	}
}

// child returns a field of a mapping with its key, or an item of a list.
func (t *SourceText) child(n *Node, step string) (key, value *Node) {
	if n.Kind == SequenceNode {
		i, err := strconv.Atoi(step)
		if err != nil || i < 0 || i >= len(n.Content) {
			return nil, nil
		}
		return n.Content[i], Resolve(n.Content[i])
	}
	if t.pairs[n] == nil && n.Kind == MappingNode {
		t.pairs[n] = make(map[string]Pair, len(n.Content)/2)
		for _, p := range (&Reader{Dialect: Objects}).pairs(n, nil) {
			t.pairs[n][p.Key.Value] = p
		}
	}
	pair := t.pairs[n][step]
	return pair.Key, pair.Value
}

// writes reports whether a node may stand for a value.
func writes(n *Node, value any) bool {
	text, isText := value.(string)
	if !isText {
		text, isText = object.NumberText(value)
	}
	return !isText || Resolve(n).Value == text
}
