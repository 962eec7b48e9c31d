package report

import (
	"fmt"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// walker splits two versions of an object into changes.
type walker struct {
	isRole, isDefinition bool
	// isCustom is set for a custom resource or a file, where the order of any list may matter.
	isCustom bool
	// contested has the paths above fields that were changed in the cluster. In such a list, a missing item and a
	// similar new one may have different authors, so they don't count as a renaming.
	contested map[string]bool
}

func (w walker) contest(path Path) {
	stable := path.stable()
	for n := range len(stable) + 1 {
		w.contested[stable[:n].id()] = true
	}
}

func (w walker) walk(path Path, a, b fields.Value) []Change {
	if w.isRole && len(path) == 1 && path[0].Name == "rules" {
		changes := comparePermissions(a.V, b.V)
		if len(changes) > 0 {
			return changes
		}
	}
	mapA := asMap(a.V)
	mapB := asMap(b.V)
	listA := asList(a.V)
	listB := asList(b.V)
	oneSided := a.OK != b.OK && w.isCollection(path)
	switch {
	case mapA != nil && mapB != nil && !changesSource(path, mapA, mapB), oneSided && len(mapA)+len(mapB) > 0:
		return w.walkMaps(path, mapA, mapB)
	case listA != nil && listB != nil, oneSided && len(listA)+len(listB) > 0:
		return w.walkList(path, listA, listB)
	case a.OK == b.OK && object.Equal(a.V, b.V):
		return nil
	}
	return []Change{{Path: path, Before: a, After: b}}
}

// isCollection reports whether the parts of a value are separate changes, even if the whole value is added or removed.
func (w walker) isCollection(path Path) bool {
	if w.isDefinition {
		if place, isInSchema := locateInSchema(path); isInSchema {
			return len(place.Keyword) == 1 && place.Keyword[0].Name == "properties"
		}
	}
	last := path[len(path)-1]
	return !last.IsItem && slices.Contains([]string{"metadata", "labels", "annotations", "data", "env"}, last.Name)
}

// IsVariable reports whether the path ends at an environment variable.
func (p Path) IsVariable() bool {
	n := len(p)
	return n > 1 && p[n-2].Name == "env" && p[n-1].IsItem
}

// changesSource reports whether a variable switches between value and valueFrom. That is one change.
func changesSource(path Path, a, b map[string]any) bool {
	return path.IsVariable() && (a["valueFrom"] == nil) != (b["valueFrom"] == nil)
}

func (w walker) walkMaps(path Path, a, b map[string]any) []Change {
	var parts [][]Change // a Change is large, so they are copied only once
	for _, key := range fields.Keys(a, b) {
		changes := w.walk(path.with(Step{Name: key}), fields.Get(a, key), fields.Get(b, key))
		if len(changes) > 0 {
			parts = append(parts, changes)
		}
	}
	if len(parts) == 1 {
		return parts[0]
	}
	return slices.Concat(parts...)
}

// walkList returns the removed items, the changes of the others, and then a change of their order.
func (w walker) walkList(path Path, oldList, newList []any) []Change {
	if object.Equal(oldList, newList) {
		return nil
	}
	before, after := pairItems(oldList, newList, !w.contested[path.stable().id()])
	if len(before) == 1 && len(after) == 1 {
		after[0].step.IsAlone = true
	}
	out := listRemoved(path, before)
	oldOrder := slice.Filter(before, func(old *listItem) bool { return old.partner != nil })
	var newOrder []*listItem
	places := w.newPlacer(path, after)
	for i := 0; i < len(after); i++ {
		item := after[i]
		if item.partner != nil {
			newOrder = append(newOrder, item.partner)
			out = append(out, w.walkItem(path, item.partner, item)...)
			continue
		}
		value, count := readUnpaired(after[i:])
		out = append(out, Change{Path: path.with(item.step), After: value, Position: places.locateNew(i, i+count)})
		i += count - 1
	}
	if !slices.Equal(oldOrder, newOrder) {
		out = append(out, Change{Path: path, Before: nameItems(oldOrder), After: nameItems(newOrder), Reordered: true})
	}
	return out
}

func (w walker) walkItem(list Path, old, item *listItem) []Change {
	step := item.step
	if step.IsFlag && old.flagValue.OK && item.flagValue.OK && old.flagValue != item.flagValue {
		step.Title = item.label
		return []Change{{Path: list.with(step), Before: old.flagValue, After: item.flagValue}}
	}
	path := list.with(step)
	if step.IsFlag && old.text != item.text {
		return []Change{{Path: path, Before: fields.Some(old.value), After: fields.Some(item.value)}}
	}
	changes := w.walk(path, fields.Some(old.value), fields.Some(item.value))
	if step.ByPosition {
		return changes
	}
	if old.name == item.name { // 80 and "80" give the same name
		return append(w.walkMaps(path, old.key, item.key), changes...)
	}
	key := fields.SortedKeys(item.key)[0]
	return slices.Insert(changes, 0, Change{Path: path, Before: fields.Some(old.key[key]), After: fields.Some(item.key[key]), ItemKey: key})
}

// withoutKey returns an item without the key that its path shows.
func withoutKey(item any, key string) map[string]any {
	rest := maps.Clone(asMap(item))
	delete(rest, key)
	return rest
}

// findItemKey returns a field that names the items of both lists, or "". It needn't be a
// key in the schema, and the list needn't have keys there.
func findItemKey(a, b []any) string {
	for _, key := range []string{"name", "title", "mountPath", "containerPort", "port", "key", "host", "path", "type"} {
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
