package yamlio

import (
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Node is a mapping, a list or a scalar with its position. A Reader resolves aliases before it
// passes a node on.
type Node = yaml.Node

// The values of Node.Kind.
const (
	MappingNode  = yaml.MappingNode
	SequenceNode = yaml.SequenceNode
	ScalarNode   = yaml.ScalarNode
	AliasNode    = yaml.AliasNode
)

// Resolve returns the target of an alias, or the node itself.
func Resolve(n *Node) *Node {
	if n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}

// IsNull reports whether a value is null, empty or missing.
func IsNull(n *Node) bool {
	return n == nil || (n.Kind == ScalarNode && n.ShortTag() == "!!null")
}

// IsFlow reports whether a mapping or list is written in brackets.
func IsFlow(n *Node) bool { return n.Style&yaml.FlowStyle != 0 }

// IsText reports whether a value is a string.
func IsText(n *Node) bool { return KindOf(n) == object.TypeName("") }

// KindOf describes the type of a node for a message.
func KindOf(n *Node) string {
	n = Resolve(n)
	switch n.Kind {
	case MappingNode:
		return object.TypeName(map[string]any{})
	case SequenceNode:
		return object.TypeName([]any{})
	}
	value, err := scalarValue(n)
	if err != nil {
		return "an invalid value"
	}
	return object.TypeName(value)
}

// Lookup returns the node below nested mappings, or nil if a key is missing. It reports no
// mistakes.
func (r *Reader) Lookup(n *Node, keys ...string) *Node {
	for _, key := range keys {
		if n == nil {
			break
		}
		n = r.Dialect.findPair(n, key).Value
	}
	return n
}

// findPair returns the entry of a mapping with a key, or the zero Pair.
func (d Dialect) findPair(n *Node, key string) Pair {
	if n.Kind != MappingNode {
		return Pair{}
	}
	for _, p := range (&Reader{Dialect: d}).pairs(n, nil) {
		if p.Key.Value == key {
			return p
		}
	}
	return Pair{}
}

// Join appends a key to a path in the document.
func Join(at, key string) string {
	if at == "" {
		return key
	}
	return at + "." + key
}

// path is a path in a document that only becomes text if there is a mistake. nil is the root.
type path struct {
	parent  *path
	key     string
	index   int
	isIndex bool
}

// String returns a text such as spec.containers[0].env.
func (p *path) String() string {
	switch {
	case p == nil:
		return ""
	case p.isIndex:
		return p.parent.String() + "[" + strconv.Itoa(p.index) + "]"
	}
	return Join(p.parent.String(), p.key)
}

// NewNode converts a JSON value to nodes on one line, so that a Reader can read it.
func NewNode(value any, line int) (*Node, error) {
	text, err := object.EncodeJSON(value)
	if err != nil {
		return nil, err
	}
	return parseJSON(text, line)
}

// Source returns the node as YAML text without aliases, for another reader.
func (r *Reader) Source(n *Node, at string) []byte {
	var out strings.Builder
	encoder := yaml.NewEncoder(&out)
	encoder.SetIndent(2)
	if err := encoder.Encode(withoutAliases(n)); err != nil {
		r.Found(n, at, "%v", err)
	}
	return []byte(out.String())
}

func withoutAliases(n *Node) *Node {
	n = Resolve(n)
	own := &Node{Kind: n.Kind, Style: n.Style &^ jsonNumberStyle, Tag: n.Tag, Value: n.Value}
	for _, c := range n.Content {
		own.Content = append(own.Content, withoutAliases(c))
	}
	return own
}
