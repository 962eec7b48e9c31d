package plan

import (
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"
	"sigs.k8s.io/structured-merge-diff/v7/value"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// GeneratedValue replaces a value that a chart generates again when a saved plan is applied.
const GeneratedValue = "(generated at apply)"

// HasGeneratedName reports whether a chart generates the name of an object.
func HasGeneratedName(o object.Object) bool {
	return o.Generated != nil && slices.ContainsFunc(o.Generated.Paths, func(path []any) bool {
		return slices.Equal(path, []any{"metadata", "name"})
	})
}

// GeneratedPaths returns the fields of the desired object that its chart generates. Items of lists are
// found by their name if it is stable, since the server may merge them with other items.
func (o *Object) GeneratedPaths() []fieldpath.Path {
	if o.Desired.Generated == nil {
		return nil
	}
	var paths []fieldpath.Path
	for _, steps := range o.Desired.Generated.Paths {
		var path fieldpath.Path
		for i, step := range steps {
			if key, isKey := step.(string); isKey {
				path = append(path, fields.Name(key))
				continue
			}
			path = append(path, o.findItem(path, steps[:i+1]))
		}
		paths = append(paths, path)
	}
	return paths
}

// findItem returns the path element for the index at the end of steps. list is the path of its list.
func (o *Object) findItem(list fieldpath.Path, steps []any) fieldpath.PathElement {
	index, _ := steps[len(steps)-1].(int)
	items, _ := fields.Lookup(o.Desired.Body, list).V.([]any)
	item, _ := fields.Index(items, index).V.(map[string]any)
	name, hasName := item["name"].(string)
	byName := fieldpath.PathElement{Key: &value.FieldList{{Name: "name", Value: value.NewValueInterface(name)}}}
	isGenerated := slices.ContainsFunc(o.Desired.Generated.Paths, func(path []any) bool {
		return slices.Equal(path, steps) || slices.Equal(path, append(slices.Clip(steps), "name"))
	})
	if hasName && !isGenerated && fields.IndexOf(items, byName) == index {
		return byName
	}
	return fieldpath.PathElement{Index: &index}
}

// WithoutGenerated returns a version of the object with GeneratedValue in the generated fields that
// it has. The body may be nil.
func (o *Object) WithoutGenerated(body map[string]any) map[string]any {
	for _, path := range o.GeneratedPaths() {
		candidates := []fieldpath.Path{path}
		if len(path) > 0 && path[0].Equals(fields.Name("stringData")) { // a Secret is sent and shown with data
			candidates = append(candidates, slices.Concat(fieldpath.Path{fields.Name("data")}, path[1:]))
		}
		for _, at := range candidates {
			if len(at) > 0 && fields.Lookup(body, at).OK {
				body = fields.Set(body, at, GeneratedValue)
			}
		}
	}
	return body
}

// ListReplacedKeys returns the sorted keys of a Secret that have a value, and get another one. desired has no stringData.
func ListReplacedKeys(live, desired map[string]any) []string {
	data := fields.MapAt(live, "data")
	return slice.Filter(fields.SortedKeys(data), func(key string) bool {
		old := fields.TextAt(data, key)
		next := fields.TextAt(desired, "data", key)
		return old != "" && next != "" && next != old
	})
}

// TakeBack returns a copy of a desired Secret with its live values in place of generated ones, and the keys of those.
// selectGenerated only gets the keys whose values would be replaced. It isn't called without such a key.
func TakeBack(desired, live map[string]any, selectGenerated func(keys []string) ([]string, error)) (map[string]any, []string, error) {
	body := object.FoldStringData(desired)
	keys := ListReplacedKeys(live, body)
	if len(keys) == 0 {
		return body, nil, nil
	}
	keys, err := selectGenerated(keys)
	for _, key := range keys {
		body = fields.Set(body, fields.Path([]string{"data", key}), fields.TextAt(live, "data", key))
	}
	return body, keys, err
}
