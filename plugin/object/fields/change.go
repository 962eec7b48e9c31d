package fields

import (
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"
)

// Edit sets the value at a path. It removes the value if To isn't OK.
type Edit struct {
	Path fieldpath.Path
	To   Value
}

// Set returns a copy of a body with this value at a path, see Apply.
func Set(body map[string]any, p fieldpath.Path, v any) map[string]any {
	return Apply(body, []Edit{{p, Some(v)}})
}

// Remove returns a copy of a body without the values at these paths, see Apply.
func Remove(body map[string]any, paths ...fieldpath.Path) map[string]any {
	edits := make([]Edit, len(paths))
	for i, p := range paths {
		edits[i].Path = p
	}
	return Apply(body, edits)
}

// Apply returns a copy of a body with these edits. A later edit overrides earlier ones. Each parent of an
// edited value is copied once, and the rest is shared. Missing maps on the way are created, but
// missing elements of lists aren't. Removing an element doesn't shift the paths of other edits.
func Apply(body map[string]any, edits []Edit) map[string]any {
	out, _ := editValue(Some(body), edits).V.(map[string]any)
	return out
}

func editValue(at Value, edits []Edit) Value {
	for i, e := range slices.Backward(edits) {
		if len(e.Path) == 0 {
			at = e.To
			edits = edits[i+1:]
			break
		}
	}
	m, _ := at.V.(map[string]any)
	switch {
	case len(edits) == 0:
	case m != nil, isNil(at.V) && slices.ContainsFunc(edits, func(e Edit) bool { return e.To.OK }):
		return Some(editMap(m, edits))
	default:
		if list, ok := at.V.([]any); ok {
			return Some(editList(list, edits))
		}
	}
	return at
}

func isNil(v any) bool {
	m, isMap := v.(map[string]any)
	return v == nil || (isMap && m == nil)
}

func editMap(m map[string]any, edits []Edit) map[string]any {
	byName := map[string][]Edit{}
	for _, e := range edits {
		name := e.Path[0].FieldName
		if name != nil {
			byName[*name] = append(byName[*name], Edit{e.Path[1:], e.To})
		}
	}
	out := Copy(m)
	for name, inside := range byName {
		edited := editValue(Get(m, name), inside)
		if edited.OK {
			out[name] = edited.V
		} else {
			delete(out, name)
		}
	}
	return out
}

func editList(list []any, edits []Edit) []any {
	var finder Finder
	byPosition := map[int][]Edit{}
	for _, e := range edits {
		i := finder.IndexOf(list, e.Path[0])
		byPosition[i] = append(byPosition[i], Edit{e.Path[1:], e.To})
	}
	out := make([]any, 0, len(list))
	for i, v := range list {
		edited := editValue(Some(v), byPosition[i])
		if edited.OK {
			out = append(out, edited.V)
		}
	}
	return out
}

// SetLabel returns a copy of the body with this label.
func SetLabel(body map[string]any, key, val string) map[string]any {
	out := Copy(body)
	meta, _ := out["metadata"].(map[string]any)
	meta = Copy(meta)
	labels, _ := meta["labels"].(map[string]any)
	labels = Copy(labels)
	labels[key] = val
	out["metadata"] = meta
	meta["labels"] = labels
	return out
}
