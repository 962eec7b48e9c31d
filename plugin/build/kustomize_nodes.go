package build

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"sigs.k8s.io/kustomize/kyaml/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// sizeError means that a document is too large or too deep with expanded aliases. kustomize
// must not read such a document, because it has no limit for them.
type sizeError struct {
	line    int
	problem string
}

func (e *sizeError) Error() string { return fmt.Sprintf("line %d: %s", e.line, e.problem) }

// documents parses YAML text and reports duplicate keys. kustomize would silently use
// one of them.
func (r *reading) documents(file string, data []byte) []*yaml.Node {
	roots, err := documentRoots(data)
	if err != nil {
		r.errs = append(r.errs, fmt.Errorf("%s: %w", file, err))
	}
	for _, root := range roots {
		r.twice(file, root)
	}
	return roots
}

func documentRoots(data []byte) ([]*yaml.Node, error) {
	if line, problem := yamlio.Mistyped(data); line > 0 {
		return nil, fmt.Errorf("not YAML: line %d: %s", line, problem)
	}
	var roots []*yaml.Node
	documents := yaml.NewDecoder(bytes.NewReader(data))
	for {
		var doc yaml.Node
		err := documents.Decode(&doc)
		switch {
		case errors.Is(err, io.EOF):
			return roots, nil
		case err != nil:
			return nil, errors.New("not YAML: " + strings.TrimPrefix(err.Error(), "yaml: "))
		case len(doc.Content) > 0:
			if at, problem := yamlio.Exceeds(doc.Content[0], len(data)); at != nil {
				return nil, &sizeError{line: at.Line, problem: problem}
			}
			roots = append(roots, doc.Content[0])
		}
	}
}

func (r *reading) twice(file string, n *yaml.Node) {
	lines := map[string]int{}
	for i, c := range n.Content {
		r.twice(file, c)
		if n.Kind != yaml.MappingNode || i%2 == 1 || c.Kind != yaml.ScalarNode {
			continue
		}
		if first, again := lines[c.Value]; again {
			r.errs = append(r.errs, fmt.Errorf("%s:%d: duplicate key %q, first on line %d", file, c.Line, c.Value, first))
			continue
		}
		lines[c.Value] = c.Line
	}
}

// target returns the node that an alias refers to, or the node itself.
func target(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}

// entries calls read for every entry of a mapping, including the entries from merge
// keys. It does nothing for other nodes.
func entries(n *yaml.Node, read func(key, value *yaml.Node)) {
	merged(n, map[*yaml.Node]bool{}, read)
}

// merged implements entries. seen prevents endless loops through merge keys.
func merged(n *yaml.Node, seen map[*yaml.Node]bool, read func(key, value *yaml.Node)) {
	if n.Kind != yaml.MappingNode || seen[n] {
		return
	}
	seen[n] = true
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], target(n.Content[i+1])
		switch {
		case key.Tag != yaml.MergeTag:
			read(key, value)
		case value.Kind == yaml.SequenceNode:
			each(value, func(c *yaml.Node) { merged(c, seen, read) })
		default:
			merged(value, seen, read)
		}
	}
}

// valueOf returns the value of a key in a mapping, or nil.
func valueOf(n *yaml.Node, name string) (found *yaml.Node) {
	entries(n, func(key, value *yaml.Node) {
		if folded(key.Value) == name {
			found = value
		}
	})
	return found
}

// each calls read for every element of a list. It does nothing for other nodes.
func each(n *yaml.Node, read func(*yaml.Node)) {
	if n.Kind != yaml.SequenceNode {
		return
	}
	for _, c := range n.Content {
		read(target(c))
	}
}
