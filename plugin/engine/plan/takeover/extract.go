package takeover

import (
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
)

// extract reduces a value to the fields of a set. A leaf of the set is kept completely, unless it
// is a map whose keys may have other owners.
func extract(s *openapi.Schema, v any, set *fieldpath.Set) any {
	switch t := v.(type) {
	case map[string]any:
		out := map[string]any{}
		for k, sub := range t {
			if kept, ok := extractAt(s.Field(k), sub, set, fields.Name(k)); ok {
				out[k] = kept
			}
		}
		return out
	case []any:
		return extractElements(s, t, set)
	}
	return v
}

// extractAt reduces one field or element. It returns false if the set has no path at or below it.
func extractAt(s *openapi.Schema, v any, set *fieldpath.Set, e fieldpath.PathElement) (any, bool) {
	below := set.WithPrefix(e)
	member := set.Members.Has(e)
	switch {
	case !below.Empty():
		return extract(s, v, below), true
	case !member:
		return nil, false
	}
	_, isMap := v.(map[string]any)
	if isMap && s.IsKnown() && !s.IsAtomicMap() {
		return map[string]any{}, true
	}
	return v, true
}

// extractElements reduces a list and keeps its order. If the set has an element but none of its
// fields, only the element's keys are kept.
func extractElements(s *openapi.Schema, list []any, set *fieldpath.Set) []any {
	var finder fields.Finder
	named := map[int]fieldpath.PathElement{}
	note := func(e fieldpath.PathElement) {
		i := finder.IndexOf(list, e)
		if i >= 0 {
			named[i] = e
		}
	}
	set.Members.Iterate(note)
	set.Children.Iterate(note)
	out := []any{}
	for i, v := range list {
		e, ok := named[i]
		if !ok {
			continue
		}
		kept, _ := extractAt(s.Item(), v, set, e)
		m, isMap := kept.(map[string]any)
		if isMap && len(m) == 0 {
			for _, key := range s.ListMapKeys() {
				have := fields.Lookup(asMap(v), fieldpath.MakePathOrDie(key))
				if have.OK {
					m[key] = have.V
				}
			}
		}
		out = append(out, kept)
	}
	return out
}

func asMap(v any) map[string]any {
	m, _ := v.(map[string]any)
	return m
}
