package schema

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
)

// pointer is a position in a schema: the keys and indexes from its root.
type pointer []string

// to returns the position of a child.
func (p pointer) to(keys ...string) pointer {
	return append(p[:len(p):len(p)], keys...)
}

// String returns a JSON pointer, which is "" for the root.
func (p pointer) String() string {
	var b strings.Builder
	for _, key := range p {
		b.WriteString("/" + strings.NewReplacer("~", "~0", "/", "~1").Replace(key))
	}
	return b.String()
}

func parsePointer(text string) pointer {
	var p pointer
	for part := range strings.SplitSeq(strings.TrimPrefix(text, "/"), "/") {
		if part != "" {
			p = append(p, strings.NewReplacer("~1", "/", "~0", "~").Replace(part))
		}
	}
	return p
}

// place is a line of a file.
type place struct {
	file string
	line int // counted from 1; 0 means unknown
}

// source is an unprocessed schema with the line of each part.
type source struct {
	file   string
	raw    map[string]any
	places map[string]place // by pointer
}

// maxDepth limits the nesting of mappings and lists in a schema, because the time for some
// operations grows at least with the square of the depth. Each level of properties counts as
// two.
const maxDepth = 200

// readSource parses a schema file. It returns nil if the file is invalid.
func readSource(f bundle.File) (*source, []yamlio.Finding) {
	s := &source{file: f.Name, raw: map[string]any{}, places: map[string]place{}}
	r := &yamlio.Reader{File: f.Name, Dialect: yamlio.Data}
	root := r.Document(f.Data)
	if root != nil {
		s.raw = r.Map(root, "")
	}
	if isDeeperThan(s.raw, maxDepth) {
		r.Found(root, "", "wanted a schema of at most %d levels, found a deeper one", maxDepth)
	}
	if r.Findings() > 0 {
		return nil, bundle.WithSeverity(r.Faults, bundle.Error)
	}
	if root != nil && !f.Generated {
		s.recordLines(r, pointer{}, root, root.Line)
	}
	return s, nil
}

// isDeeperThan reports whether a value has more than the given number of nested levels.
func isDeeperThan(value any, levels int) bool {
	switch v := value.(type) {
	case map[string]any:
		for _, inner := range v {
			if levels == 0 || isDeeperThan(inner, levels-1) {
				return true
			}
		}
	case []any:
		for _, inner := range v {
			if levels == 0 || isDeeperThan(inner, levels-1) {
				return true
			}
		}
	}
	return false
}

// recordLines stores the line of a node, and of every key and item below it.
func (s *source) recordLines(r *yamlio.Reader, at pointer, n *yamlio.Node, line int) {
	s.places[at.String()] = place{file: s.file, line: line}
	switch n.Kind {
	case yamlio.MappingNode:
		r.Entries(n, "", func(key, value *yamlio.Node, _ string) {
			s.recordLines(r, at.to(key.Value), value, key.Line)
		})
	case yamlio.SequenceNode:
		for i, item := range n.Content {
			s.recordLines(r, at.to(strconv.Itoa(i)), yamlio.Resolve(item), item.Line)
		}
	}
}

// placeOf returns the line of a position, or that of its nearest known parent.
func (s *source) placeOf(p pointer) place {
	for {
		if found, known := s.places[p.String()]; known {
			return found
		}
		if len(p) == 0 {
			return place{file: s.file}
		}
		p = p[:len(p)-1]
	}
}

// finding returns a finding for a position in the schema.
func (s *source) finding(severity yamlio.Severity, at pointer, format string, args ...any) yamlio.Finding {
	found := s.placeOf(at)
	return yamlio.Finding{
		Severity: severity,
		File:     found.file,
		Line:     found.line,
		Key:      keyOf(at),
		Text:     fmt.Sprintf(format, args...),
	}
}

// keyOf formats a path for messages: "properties.users.items[0].type".
func keyOf(path []string) string {
	var b strings.Builder
	for _, key := range path {
		_, err := strconv.ParseUint(key, 10, 31)
		switch {
		case err == nil:
			b.WriteString("[" + key + "]")
		case b.Len() > 0:
			b.WriteString("." + key)
		default:
			b.WriteString(key)
		}
	}
	return b.String()
}
