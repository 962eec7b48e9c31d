package schema

import (
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// Mask returns a copy of the values with all secrets masked. A field marked as secret is masked
// together with everything below it.
func (s *Schema) Mask(values map[string]any) map[string]any {
	masked, _ := s.root.hide(values).(map[string]any)
	return masked
}

// Secrets returns the secret values, so that callers can remove them from texts. A secret
// includes everything below it.
func (s *Schema) Secrets(values map[string]any) []any {
	return s.root.secrets(values, nil)
}

// hide recurses along the value, which is finite, and not along the schema, which may be
// recursive.
func (n *node) hide(value any) any {
	if value == nil {
		return nil
	}
	if n.secret {
		return mask.Value
	}
	for _, b := range n.branches {
		value = b.node.hide(value)
		if value == mask.Value {
			return mask.Value
		}
	}
	switch v := value.(type) {
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, item := range v {
			for _, p := range n.propertySchemas(key) {
				item = p.hide(item)
			}
			out[key] = item
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i, item := range v {
			p := n.ofItem(i)
			if p != nil {
				item = p.hide(item)
			}
			out[i] = item
		}
		return out
	}
	return value
}

// secrets collects the values that hide replaces.
func (n *node) secrets(value any, found []any) []any {
	if value == nil {
		return found
	}
	if n.secret {
		return append(found, value)
	}
	for _, b := range n.branches {
		found = b.node.secrets(value, found)
	}
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			for _, p := range n.propertySchemas(key) {
				found = p.secrets(v[key], found)
			}
		}
	case []any:
		for i, item := range v {
			p := n.ofItem(i)
			if p != nil {
				found = p.secrets(item, found)
			}
		}
	}
	return found
}

// holdsSecret reports whether the schema, or a schema below it, is marked as secret.
func (n *node) holdsSecret(seen map[*node]bool) bool {
	if seen[n] {
		return false
	}
	seen[n] = true
	if n.secret {
		return true
	}
	for _, below := range n.children() {
		if below.holdsSecret(seen) {
			return true
		}
	}
	return false
}
