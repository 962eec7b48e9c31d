package rules

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// RulePath is the path of one or several fields of an object. It has at least one part.
type RulePath []PathPart

// PathPart is one step of a RulePath. Exactly one of the four forms is set.
type PathPart struct {
	// Key is a key of a map. It is used if the other three fields aren't set.
	Key string
	// All selects every element of a list.
	All bool
	// Index selects one element of a list. The first is 0.
	Index *int
	// Regex selects every key of a map that contains a match.
	Regex *regexp.Regexp
}

// IsKey reports whether the part is a plain key of a map.
func (p PathPart) IsKey() bool { return !p.All && p.Index == nil && p.Regex == nil }

// String returns the part as it is written in a document.
func (p PathPart) String() string {
	switch {
	case p.All:
		return "{allIndexes: true}"
	case p.Index != nil:
		return "{index: " + strconv.Itoa(*p.Index) + "}"
	case p.Regex != nil:
		return "{regex: " + strconv.Quote(p.Regex.String()) + "}"
	}
	return p.Key
}

// String returns the path as it is written in a document, such as "[spec, ports, {allIndexes:
// true}, nodePort]".
func (p RulePath) String() string {
	parts := make([]string, len(p))
	for i := range p {
		parts[i] = p[i].String()
	}
	return "[" + strings.Join(parts, ", ") + "]"
}

// Keys returns the keys of a path with only plain keys. Otherwise ok is false.
func (p RulePath) Keys() (keys []string, ok bool) {
	for _, part := range p {
		if !part.IsKey() {
			return nil, false
		}
		keys = append(keys, part.Key)
	}
	return keys, true
}

// pathUse defines which paths a kind of rule allows.
type pathUse struct {
	regex   bool // {regex: …} is allowed
	keyLast bool // the last part is a key, since elements of lists can't be set or removed
}

// path reads a path.
func (r *reader) path(n *yamlio.Node, at string, use pathUse) RulePath {
	var path RulePath
	before := r.Findings()
	r.List(n, at, func(v *yamlio.Node, at string) { path = append(path, r.part(v, at, use)) })
	if r.Findings() > before {
		return path
	}
	if len(path) == 0 {
		r.Found(n, at, "the path is empty")
	} else if last := path[len(path)-1]; use.keyLast && (last.All || last.Index != nil) {
		r.Found(n, at, "the last part of the path must be a key, found %s", last)
	}
	return path
}

// part reads one part of a path.
func (r *reader) part(n *yamlio.Node, at string, use pathUse) PathPart {
	switch {
	case n.Kind == yamlio.ScalarNode && n.ShortTag() == "!!str":
		return PathPart{Key: r.Text(n, at)}
	case n.Kind != yamlio.MappingNode:
		r.Found(n, at, "wanted a key, {allIndexes: true}, {index: N} or {regex: TEXT}, found %s", yamlio.KindOf(n))
		return PathPart{}
	}
	var part PathPart
	forms := 0
	before := r.Findings()
	fields := []yamlio.Field{
		{Key: "allIndexes", Read: func(v *yamlio.Node, at string) { forms++; part.All = r.onlyTrue(v, at) }},
		{Key: "index", Read: func(v *yamlio.Node, at string) { forms++; part.Index = r.listIndex(v, at) }},
	}
	if use.regex {
		fields = append(fields, yamlio.Field{
			Key:  "regex",
			Read: func(v *yamlio.Node, at string) { forms++; part.Regex = r.regex(v, at) },
		})
	}
	r.Mapping(n, at, fields...)
	if forms != 1 && r.Findings() == before {
		r.Found(n, at, "wanted exactly one of %s", strings.Join(yamlio.Keys(fields), ", "))
	}
	return part
}

func (r *reader) onlyTrue(n *yamlio.Node, at string) bool {
	before := r.Findings()
	value := r.Bool(n, at)
	if !value && r.Findings() == before {
		r.Found(n, at, "wanted true; for one element write {index: N}")
	}
	return value
}

func (r *reader) listIndex(n *yamlio.Node, at string) *int {
	index, err := strconv.Atoi(n.Value)
	if n.Kind != yamlio.ScalarNode || n.ShortTag() != "!!int" || err != nil || index < 0 {
		r.Found(n, at, "wanted the index of an element, 0 or more, found %s", yamlio.KindOf(n))
		return nil
	}
	return &index
}

func (r *reader) regex(n *yamlio.Node, at string) *regexp.Regexp {
	text := r.Text(n, at)
	pattern, err := regexp.Compile(text)
	if err != nil {
		r.Found(n, at, "%v", fmt.Errorf("not a regular expression: %w", err))
		return nil
	}
	return pattern
}

func pathNode(path RulePath) node {
	return encodeList(path, func(p PathPart) node {
		switch {
		case p.All:
			return mappingNode().truth("allIndexes", true)
		case p.Index != nil:
			return mappingNode().add("index", valueNode(int64(*p.Index)))
		case p.Regex != nil:
			return mappingNode().add("regex", textNode(p.Regex.String()))
		}
		return textNode(p.Key)
	}).flow()
}
