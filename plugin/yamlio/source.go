package yamlio

import (
	"strconv"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// source is the text in which an object is written. It is kept to find the line of a
// field for a message.
type source struct {
	text  []byte
	first int // line of the text's first line in the file, counted from 1
	begin int // line of the object in the file
}

// NewSource returns the source of the object that begins at a line of a file.
func NewSource(file []byte, line int) object.Source {
	return &source{text: file, first: 1, begin: line}
}

// Line returns the line of a field in the file. A field with another value was changed
// after the text was read, for example by a patch of a kustomization.
func (s *source) Line(path object.Path, value any) int {
	root := s.object()
	if root == nil {
		return s.begin
	}
	found, n := root.Line, root
	for i, step := range path {
		key, next := child(n, step)
		if next == nil || i == len(path)-1 && !writes(next, value) {
			break
		}
		found, n = key.Line, next
	}
	return found
}

// object returns the node of the object, or nil if the text can't be parsed.
func (s *source) object() *Node {
	for _, d := range (&Reader{Dialect: Objects, Offset: s.first - 1}).Documents(s.text) {
		if found := beginsAt(d.Root, s.begin); found != nil {
			return found
		}
	}
	return nil
}

// beginsAt returns the object that begins at a line: n itself or an item of the list n.
func beginsAt(n *Node, line int) *Node {
	items := Objects.findPair(n, "items").Value
	if items != nil && items.Kind == SequenceNode {
		for _, item := range items.Content {
			if found := beginsAt(Resolve(item), line); found != nil {
				return found
			}
		}
	}
	if n.Line == line {
		return n
	}
	return nil
}

// child returns a field of a mapping with its key, or an item of a list.
func child(n *Node, step string) (key, value *Node) {
	if i, err := strconv.Atoi(step); err == nil && n.Kind == SequenceNode && i >= 0 && i < len(n.Content) {
		return n.Content[i], Resolve(n.Content[i])
	}
	p := Objects.findPair(n, step)
	return p.Key, p.Value
}

// writes reports whether a node may stand for a value.
func writes(n *Node, value any) bool {
	text, isText := value.(string)
	if !isText {
		text, isText = object.NumberText(value)
	}
	return !isText || Resolve(n).Value == text
}
