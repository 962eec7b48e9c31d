package yamlio

import (
	"bytes"
	"strconv"

	"sigs.k8s.io/kustomize/kyaml/yaml"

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
	return s.first + found - 1
}

// object returns the node of the object, or nil if the text can't be parsed.
func (s *source) object() *yaml.Node {
	decoder := yaml.NewDecoder(bytes.NewReader(s.text))
	for {
		var doc yaml.Node
		if decoder.Decode(&doc) != nil || len(doc.Content) == 0 {
			return nil
		}
		if found := beginsAt(doc.Content[0], s.begin-s.first+1); found != nil {
			return found
		}
	}
}

// beginsAt returns the object that begins at a line: n itself or an item of the list n.
func beginsAt(n *yaml.Node, line int) *yaml.Node {
	items := resolveAlias(nodeAt(n, "items"))
	if items != nil && items.Kind == yaml.SequenceNode {
		for _, item := range items.Content {
			if found := beginsAt(resolveAlias(item), line); found != nil {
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
func child(n *yaml.Node, step string) (key, value *yaml.Node) {
	switch n = resolveAlias(n); n.Kind {
	case yaml.MappingNode:
		for i := 0; i+1 < len(n.Content); i += 2 {
			if text, ok := keyText(n.Content[i]); ok && text == step {
				return n.Content[i], n.Content[i+1]
			}
		}
		value = entries(n)[step] // from a merge key
	case yaml.SequenceNode:
		if i, err := strconv.Atoi(step); err == nil && i >= 0 && i < len(n.Content) {
			value = n.Content[i]
		}
	}
	return value, value
}

// writes reports whether a node may stand for a value.
func writes(n *yaml.Node, value any) bool {
	text, isText := value.(string)
	if !isText {
		text, isText = object.NumberText(value)
	}
	return !isText || resolveAlias(n).Value == text
}
