package mask

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// maskedValue is one hidden value.
type maskedValue struct {
	path  object.Path
	value any
	// body is the plain object. It is only set for a walk that compares versions.
	body map[string]any
}

// slot identifies the place of the value when two versions are compared. A key of a
// Secret has the same slot in data and in stringData.
func (v maskedValue) slot() string {
	n := len(v.path)
	if n >= 2 && v.path[n-2] == "stringData" {
		path := slices.Clone(v.path)
		path[n-2] = "data"
		return pathKey(path)
	}
	return pathKey(nameItems(v.body, v.path, true))
}

// nameItems returns a path with the names of list items in place of their positions. An unchanged value then keeps
// its number if an item is added before it. keepsPositions says whether items without names stay apart.
func nameItems(body map[string]any, path object.Path, keepsPositions bool) object.Path {
	named := slices.Clone(path)
	var value any = body
	for i, step := range path {
		_, isList := value.([]any)
		value = object.Child(value, step)
		name, hasName := object.Field(value, "name").(string)
		if isList && (hasName || !keepsPositions) {
			named[i] = name
		}
	}
	return named
}

// bytes returns the content of the value: decoded base64 in data, otherwise the text
// itself. Values that aren't text are encoded as JSON. ok is false if that isn't
// possible. Such a value equals no other.
func (v maskedValue) bytes() (data []byte, ok bool) {
	text, ok := v.value.(string)
	if !ok {
		data, err := json.Marshal(v.value)
		return data, err == nil
	}
	n := len(v.path)
	if n >= 2 && v.path[n-2] == "data" {
		if raw, ok := object.DecodeBase64(text); ok {
			return raw, true
		}
	}
	return []byte(text), true
}

// pathKey returns the path as one string for comparisons. Keys contain no NUL.
func pathKey(p object.Path) string { return strings.Join(p, "\x00") }

// extend appends an element to a copy, because several paths may share the array of p.
func extend(p object.Path, element string) object.Path {
	return append(slices.Clip(p), element)
}

func sortedKeys(m map[string]any) []string {
	return slices.Sorted(maps.Keys(m))
}

func sortedSet(texts []string) []string {
	slices.Sort(texts)
	return slices.Compact(texts)
}

func isInSorted(list []string, text string) bool {
	_, found := slices.BinarySearch(list, text)
	return found
}
