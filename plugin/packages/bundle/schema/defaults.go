package schema

import (
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
)

// Default returns a copy of the values with the defaults of the schema. It keeps existing
// values. Nil values count as empty.
func (s *Schema) Default(values map[string]any) map[string]any {
	out := object.Copy(values)
	if out == nil {
		out, _ = object.Copy(s.root.fallback).(map[string]any)
	}
	if out == nil {
		out = map[string]any{}
	}
	s.root.fill(out)
	return out
}

// fill adds defaults to a value in place.
func (n *node) fill(value any) {
	f := filler{left: maxDefaults}
	f.fill(n, value, nil)
}

// maxDefaults limits the number of defaults for one value. Definitions that refer to one
// another could otherwise expand without a practical limit.
const maxDefaults = 20_000

type filler struct {
	left    int
	endless *node // a schema whose default contains itself
}

// fill adds defaults to a value and everything below it. made lists the schemas whose defaults
// contain this value.
func (f *filler) fill(n *node, value any, made []*node) {
	for _, b := range n.branches {
		if b.keyword == "$ref" {
			f.fill(b.node, value, made)
		}
	}
	switch v := value.(type) {
	case map[string]any:
		f.fillMap(n, v, made)
	case []any:
		for i, item := range v {
			p := n.ofItem(i)
			if p != nil {
				f.fillExisting(p, item, made, func(filled any) { v[i] = filled })
			}
		}
	}
}

func (f *filler) fillMap(n *node, v map[string]any, made []*node) {
	given := slices.Sorted(maps.Keys(v))
	for _, name := range slices.Sorted(maps.Keys(n.properties)) {
		if _, there := v[name]; !there {
			f.fillMissing(n.properties[name], made, func(filled any) { v[name] = filled })
		}
	}
	for _, key := range given {
		for _, p := range n.propertySchemas(key) {
			f.fillExisting(p, v[key], made, func(filled any) { v[key] = filled })
		}
	}
}

// fillExisting adds defaults below an existing value. Null counts as missing if the schema doesn't
// allow it.
func (f *filler) fillExisting(p *node, value any, made []*node, set func(any)) {
	if value == nil && !p.allowsNull() {
		f.fillMissing(p, made, set)
		return
	}
	f.fill(p, value, made)
}

// fillMissing sets the default of a missing value.
func (f *filler) fillMissing(p *node, made []*node, set func(any)) {
	if p.fallback == nil || f.left <= 0 {
		return
	}
	if slices.Contains(made, p) {
		f.endless = p
		return
	}
	f.left--
	filled := object.Copy(p.fallback)
	set(filled)
	f.fill(p, filled, append(made[:len(made):len(made)], p))
}

// checkDefaults reports defaults that contain themselves or expand to too many values.
func (s *Schema) checkDefaults(nodes []*node) []yamlio.Finding {
	f := filler{left: maxDefaults}
	for _, n := range nodes {
		start := object.Copy(n.fallback)
		if start == nil {
			start = map[string]any{}
		}
		f.fill(n, start, []*node{n})
		switch {
		case f.endless != nil:
			return []yamlio.Finding{s.source.finding(bundle.Error, f.endless.at, "the default contains itself, so it expands endlessly")}
		case f.left <= 0:
			return []yamlio.Finding{s.source.finding(bundle.Error, n.at, "the defaults expand to more than %d values",
				maxDefaults)}
		}
	}
	return nil
}

func (n *node) allowsNull() bool {
	return n.nullable || len(n.types) == 0 || slices.Contains(n.types, "null")
}
