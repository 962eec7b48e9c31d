package report

import (
	"fmt"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/linediff"
)

// walk splits two versions of a value into changes.
func walk(path Path, a, b fields.Value) []Change {
	mapA := asMap(a.V)
	mapB := asMap(b.V)
	listA := asList(a.V)
	listB := asList(b.V)
	oneSided := a.OK != b.OK &&
		slices.Contains([]string{"metadata", "labels", "annotations", "data", "env"}, path[len(path)-1].Name)
	switch {
	case mapA != nil && mapB != nil, oneSided && len(mapA)+len(mapB) > 0:
		return walkMaps(path, mapA, mapB)
	case listA != nil && listB != nil, oneSided && len(listA)+len(listB) > 0:
		key := findItemKey(listA, listB)
		if key != "" {
			return walkByKey(path, listA, listB, key)
		}
		return walkByPosition(path, listA, listB)
	case a.OK == b.OK && object.Equal(a.V, b.V):
		return nil
	}
	return []Change{{Path: path, Before: a, After: b}}
}

func walkMaps(path Path, a, b map[string]any) []Change {
	var parts [][]Change // a Change is large, so they are copied only once
	for _, key := range fields.Keys(a, b) {
		changes := walk(path.with(Step{Name: key}), fields.Get(a, key), fields.Get(b, key))
		if len(changes) > 0 {
			parts = append(parts, changes)
		}
	}
	if len(parts) == 1 {
		return parts[0]
	}
	return slices.Concat(parts...)
}

func walkByKey(path Path, a, b []any, key string) []Change {
	inA := indexBy(a, key)
	inB := indexBy(b, key)
	var out []Change
	var orderA, orderB []any
	visit := func(name string) {
		out = append(out, walk(path.with(Step{Name: name, IsItem: true}), withoutKey(fields.Get(inA, name), key), withoutKey(fields.Get(inB, name), key))...)
	}
	for _, item := range a {
		name := itemName(item, key)
		if inB[name] == nil {
			visit(name)
		} else {
			orderA = append(orderA, name)
		}
	}
	for _, item := range b {
		name := itemName(item, key)
		visit(name)
		if inA[name] != nil {
			orderB = append(orderB, name)
		}
	}
	if !slices.Equal(orderA, orderB) {
		out = append(out, Change{Path: path, Before: fields.Some(orderA), After: fields.Some(orderB), Reordered: true})
	}
	return out
}

// walkByPosition aligns equal items, so that an inserted item is one change.
func walkByPosition(path Path, a, b []any) []Change {
	texts := func(list []any) (out []string) {
		for _, item := range list {
			text, err := object.EncodeJSON(item)
			if err != nil {
				text = fmt.Append(nil, item)
			}
			out = append(out, string(text))
		}
		return out
	}
	var out []Change
	for _, e := range linediff.Compare(texts(a), texts(b)) {
		if e.A1-e.A0 == e.B1-e.B0 {
			for i := range e.A1 - e.A0 {
				out = append(out, walk(path.with(position(e.B0+i)), fields.Some(a[e.A0+i]), fields.Some(b[e.B0+i]))...)
			}
			continue
		}
		for i := e.A0; i < e.A1; i++ {
			out = append(out, Change{Path: path.with(position(i)), Before: fields.Some(a[i])})
		}
		for i := e.B0; i < e.B1; i++ {
			out = append(out, Change{Path: path.with(position(i)), After: fields.Some(b[i])})
		}
	}
	return out
}

// withoutKey returns an item without the key that its path shows.
func withoutKey(item fields.Value, key string) fields.Value {
	if item.OK {
		rest := maps.Clone(asMap(item.V))
		delete(rest, key)
		item.V = rest
	}
	return item
}

// findItemKey returns a field that names the items of both lists, or "". It needn't be a
// key in the schema, and the list needn't have keys there.
func findItemKey(a, b []any) string {
	for _, key := range []string{"name", "mountPath", "containerPort", "port", "key", "host", "path", "type"} {
		if len(indexBy(a, key)) == len(a) && len(indexBy(b, key)) == len(b) {
			return key
		}
	}
	return ""
}

// indexBy returns the items that have a field, by its value.
func indexBy(list []any, key string) map[string]any {
	out := map[string]any{}
	for _, item := range list {
		name := itemName(item, key)
		if name != "" {
			out[name] = item
		}
	}
	return out
}

func itemName(item any, key string) string {
	switch v := asMap(item)[key].(type) {
	case nil, map[string]any, []any:
		return ""
	default:
		return fmt.Sprint(v)
	}
}

func asMap(value any) map[string]any {
	m, _ := value.(map[string]any)
	return m
}

func asList(value any) []any {
	list, _ := value.([]any)
	return list
}
