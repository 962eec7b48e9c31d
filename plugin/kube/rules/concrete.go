package rules

import (
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
)

// concrete expands the path of a rule to concrete paths. Each of them exists in at least one
// body. They have the same form as the paths in the differences of package compare: elements of a
// list have keys if the schema defines them and every element has them, and otherwise an index.
//
// {index: N} counts in the first body that has the list. In the other bodies the element is found
// by its key. A part that doesn't fit the value, such as an index beyond the end, expands to
// nothing.
func concrete(path RulePath, s *openapi.Schema, bodies ...map[string]any) []fieldpath.Path {
	nodes := make([]fields.Value, len(bodies))
	for i, body := range bodies {
		nodes[i] = fields.Map(body)
	}
	var w pathWalk
	w.walk(path, s, nil, nodes)
	return w.found
}

// pathWalk walks through several bodies at once.
type pathWalk struct {
	found  []fieldpath.Path
	finder fields.Finder
}

// walk expands the rest of a path. nodes are the values of the bodies at the path so far.
func (w *pathWalk) walk(path RulePath, s *openapi.Schema, at fieldpath.Path, nodes []fields.Value) {
	if !slices.ContainsFunc(nodes, func(v fields.Value) bool { return v.OK }) {
		return
	}
	if len(path) == 0 {
		w.found = append(w.found, at.Copy())
		return
	}
	for _, next := range steps(path[0], s, nodes) {
		schema := s.Item()
		if next.FieldName != nil {
			schema = s.Field(*next.FieldName)
		}
		inside := make([]fields.Value, len(nodes))
		for i, node := range nodes {
			inside[i] = w.finder.Step(node, next)
		}
		w.walk(path[1:], schema, append(at, next), inside)
	}
}

// steps expands one part of a path.
func steps(part PathPart, s *openapi.Schema, nodes []fields.Value) []fieldpath.PathElement {
	switch {
	case part.IsKey():
		return []fieldpath.PathElement{fields.Name(part.Key)}
	case part.Regex != nil:
		var out []fieldpath.PathElement
		for _, key := range fields.Keys(selectMaps(nodes)...) {
			if part.Regex.MatchString(key) {
				out = append(out, fields.Name(key))
			}
		}
		return out
	}
	lists := selectLists(nodes)
	if len(lists) == 0 {
		return nil
	}
	all := elements(s, lists...)
	switch {
	case part.All:
		return all
	case *part.Index < min(len(lists[0]), len(all)):
		return all[*part.Index : *part.Index+1]
	default:
		return nil
	}
}

// elements returns the elements of all lists without duplicates, those of the first list first.
// Their names are the same as in package compare.
func elements(s *openapi.Schema, lists ...[]any) []fieldpath.PathElement {
	switch s.ListType() {
	case openapi.ListMap:
		if keyed, ok := keyedElements(s, lists); ok {
			return keyed
		}
	case openapi.ListSet:
		var out []fieldpath.PathElement
		for _, v := range fields.Distinct(lists...) {
			out = append(out, fieldpath.PathElement{Value: fields.PathValue(v)})
		}
		return out
	}
	longest := 0
	for _, list := range lists {
		longest = max(longest, len(list))
	}
	out := make([]fieldpath.PathElement, longest)
	for i := range out {
		out[i] = fieldpath.PathElement{Index: &i}
	}
	return out
}

func keyedElements(s *openapi.Schema, lists [][]any) ([]fieldpath.PathElement, bool) {
	indexes := make([]fields.KeyIndex, len(lists))
	for i, list := range lists {
		var ok bool
		indexes[i], ok = fields.IndexByKey(s, list)
		if !ok {
			return nil, false
		}
	}
	var out []fieldpath.PathElement
	for _, item := range fields.MergeKeys(indexes...) {
		out = append(out, fieldpath.PathElement{Key: &item.Fields})
	}
	return out, true
}

func selectLists(nodes []fields.Value) [][]any {
	var out [][]any
	for _, node := range nodes {
		if list, ok := node.V.([]any); ok {
			out = append(out, list)
		}
	}
	return out
}

func selectMaps(nodes []fields.Value) []map[string]any {
	var out []map[string]any
	for _, node := range nodes {
		if m, ok := node.V.(map[string]any); ok {
			out = append(out, m)
		}
	}
	return out
}

// reaches reports whether a value can be set at a path. Missing maps on the way can be created,
// missing elements of lists can't.
func reaches(finder *fields.Finder, body map[string]any, p fieldpath.Path) bool {
	for i := len(p) - 1; i >= 0; i-- {
		if p[i].FieldName == nil {
			return finder.Lookup(body, p[:i+1]).OK
		}
	}
	return true
}
