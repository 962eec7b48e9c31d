package mask

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Elements of a Path that select list items regardless of their position. They are never stored.
const (
	// namedItem is followed by the name of the item.
	namedItem = "\x00name\x00"
	// otherItems is followed by the JSON of items that aren't selected, each ended by a NUL.
	otherItems = "\x00except\x00"
)

// AnchorPaths returns paths that select the same values of an object after other users have changed
// its lists. The indexes in the paths refer to body. An item with a name is then found by that name.
// In a list without names, the path selects every item except the other items of body, since any of
// the rest may be the value. Without a body, it selects all items.
//
// Paths that differ only in an item of the same list without names become one path.
func AnchorPaths(body map[string]any, paths []object.Path) (out []object.Path) {
	a := newAnchors(body, paths)
	seen := map[string]bool{}
	for _, path := range paths {
		anchored, group := a.anchor(path)
		if group == "" || !seen[group] {
			out = append(out, anchored)
			seen[group] = true
		}
	}
	return out
}

// AnchorEach does the same as AnchorPaths, but returns one path for each path.
func AnchorEach(body map[string]any, paths []object.Path) []object.Path {
	a := newAnchors(body, paths)
	out := make([]object.Path, len(paths))
	for i, path := range paths {
		out[i], _ = a.anchor(path)
	}
	return out
}

// anchors indexes the paths of one body.
type anchors struct {
	body     map[string]any
	isHidden map[string]bool
	// groups has the positions of the paths that differ only in their last position in a list.
	groups map[string][]int
	// elements has the results of ItemsExcept, by group or by the place of an outer item.
	elements map[string]string
}

func newAnchors(body map[string]any, paths []object.Path) anchors {
	a := anchors{body: body, isHidden: map[string]bool{}, groups: map[string][]int{}, elements: map[string]string{}}
	for _, path := range paths {
		a.isHidden[pathKey(path)] = true
	}
	for _, path := range paths {
		items := a.findItems(path)
		if len(items) > 0 && items[len(items)-1].name == "" {
			last := items[len(items)-1]
			a.groups[last.group(path)] = append(a.groups[last.group(path)], last.index)
		}
	}
	return a
}

// pathItem is a list item on a path. name is its ItemNamed, or empty if its name can't be used.
type pathItem struct {
	list         []any
	depth, index int
	name         string
}

func (item pathItem) group(path object.Path) string {
	return pathKey(path[:item.depth]) + otherItems + pathKey(path[item.depth+1:])
}

// findItems doesn't use a hidden name, because masking may replace it before the item's other values.
func (a anchors) findItems(path object.Path) (items []pathItem) {
	var value any = a.body
	for depth, step := range path {
		if list, isList := value.([]any); isList {
			index, err := strconv.Atoi(step)
			if err == nil && index >= 0 && index < len(list) {
				item := pathItem{list: list, depth: depth, index: index}
				name, ok := object.Field(list[index], "name").(string)
				if ok && !IsKeyed(name) && !a.isHidden[pathKey(extend(path[:depth+1], "name"))] {
					item.name = ItemNamed(name)
				}
				items = append(items, item)
			}
		}
		value = object.Child(value, step)
	}
	return items
}

// anchor converts one path. Paths with the same group have the same result, unless the group is empty.
func (a anchors) anchor(path object.Path) (out object.Path, group string) {
	out = slices.Clone(path)
	for depth, step := range path {
		if a.body == nil && isInteger(step) {
			out[depth] = "*"
		}
	}
	items := a.findItems(path)
	for i, item := range items {
		switch {
		case item.name != "":
			out[item.depth] = item.name
		case i < len(items)-1:
			out[item.depth] = a.selectItems(pathKey(path[:item.depth+1]), item.list, []int{item.index})
		default:
			group = item.group(path)
			out[item.depth] = a.selectItems(group, item.list, a.groups[group])
		}
	}
	return out, group
}

func isInteger(step string) bool {
	_, err := strconv.Atoi(step)
	return err == nil
}

// selectItems returns the element that selects all items except the others of this list.
func (a anchors) selectItems(key string, list []any, positions []int) string {
	if a.elements[key] == "" {
		isSelected := map[string]bool{}
		for _, i := range positions {
			isSelected[encodeItem(list[i])] = true
		}
		a.elements[key] = ItemsExcept(slice.Filter(list, func(item any) bool { return !isSelected[encodeItem(item)] }))
	}
	return a.elements[key]
}

// encodeItem returns the JSON of an item, or "" if it has none.
func encodeItem(item any) string {
	text, _ := object.EncodeJSON(item) // such an item is always selected
	return string(text)
}

// ItemNamed returns the element of a Path that selects the list items with this name.
func ItemNamed(name string) string { return namedItem + name }

// ItemsExcept returns the element of a Path that selects all list items but these.
func ItemsExcept(items []any) string {
	var element strings.Builder
	element.WriteString(otherItems)
	for _, item := range items {
		text := encodeItem(item)
		if text != "" {
			element.WriteString(text + "\x00")
		}
	}
	return element.String()
}

// selectItems returns the positions that the first element of a path selects in a list, and the rest of
// the path. An element that is a key applies to every item, so it stays in the path.
func (w *walk) selectItems(list []any, path object.Path) (positions []int, rest object.Path) {
	element := path[0]
	rest = path[1:]
	if name, ok := strings.CutPrefix(element, namedItem); ok {
		return w.findNamed(list, name), rest
	}
	i, err := strconv.Atoi(element)
	if err == nil && i >= 0 {
		if i >= len(list) {
			return nil, rest
		}
		return []int{i}, rest
	}
	isExcluded := map[string]bool{}
	if items, ok := strings.CutPrefix(element, otherItems); ok {
		for text := range strings.FieldsFuncSeq(items, func(r rune) bool { return r == 0 }) {
			isExcluded[text] = true
		}
	} else if element != "*" {
		rest = path
	}
	for i, item := range list {
		if len(isExcluded) == 0 || !isExcluded[encodeItem(item)] {
			positions = append(positions, i)
		}
	}
	return positions, rest
}

// findNamed returns the positions of the items with a name. It includes the items whose name another rule
// has masked.
func (w *walk) findNamed(list []any, name string) []int {
	if len(list) == 0 {
		return nil
	}
	if w.names == nil {
		w.names = map[*any]map[string][]int{}
	}
	index := w.names[&list[0]]
	if index == nil {
		index = map[string][]int{}
		for i, item := range list {
			found, ok := object.Field(item, "name").(string)
			if IsMark(found) {
				index[notShown] = append(index[notShown], i)
			} else if ok {
				index[found] = append(index[found], i)
			}
		}
		w.names[&list[0]] = index
	}
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(index[name], index[notShown]))))
}
