package mask

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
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
func AnchorPaths(body map[string]any, paths []object.Path) []object.Path {
	out := make([]object.Path, len(paths))
	for i, path := range paths {
		out[i] = slices.Clone(path)
		var value any = body
		for depth, step := range path {
			index, err := strconv.Atoi(step)
			list, isList := value.([]any)
			switch {
			case err != nil:
			case body == nil:
				out[i][depth] = "*"
			case isList && index >= 0 && index < len(list):
				name := append(slices.Clone(path[:depth+1]), "name")
				nameIsHidden := slices.ContainsFunc(paths, func(other object.Path) bool { return slices.Equal(other, name) })
				out[i][depth] = anchorItem(list, index, nameIsHidden)
			}
			value = object.Child(value, step)
		}
	}
	return out
}

// anchorItem doesn't use a hidden name, because masking may replace it before the item's other values.
func anchorItem(list []any, index int, nameIsHidden bool) string {
	if name, ok := object.Field(list[index], "name").(string); ok && !nameIsHidden && !IsKeyed(name) {
		return ItemNamed(name)
	}
	return ItemsExcept(slices.DeleteFunc(slices.Clone(list), func(item any) bool { return object.Equal(item, list[index]) }))
}

// ItemNamed returns the element of a Path that selects the list items with this name.
func ItemNamed(name string) string { return namedItem + name }

// ItemsExcept returns the element of a Path that selects all list items but these.
func ItemsExcept(items []any) string {
	var element strings.Builder
	element.WriteString(otherItems)
	for _, item := range items {
		if text, err := object.EncodeJSON(item); err == nil { // any other item stays selected
			element.WriteString(string(text) + "\x00")
		}
	}
	return element.String()
}

// listStep reports whether the first element of a path selects a list item, and returns the rest of
// the path. An element that is a key applies to every item, so it stays in the path.
func listStep(path object.Path, index int, item any) (rest object.Path, selected bool) {
	element := path[0]
	if name, ok := strings.CutPrefix(element, namedItem); ok {
		found := object.Field(item, "name")
		return path[1:], found == name || IsMark(found) // another rule may have masked the name
	}
	if strings.HasPrefix(element, otherItems) {
		text, err := object.EncodeJSON(item)
		return path[1:], err != nil || !strings.Contains(element, "\x00"+string(text)+"\x00")
	}
	if i, err := strconv.Atoi(element); err == nil && i >= 0 {
		return path[1:], i == index
	}
	if element == "*" {
		return path[1:], true
	}
	return path, true
}
