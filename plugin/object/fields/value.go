package fields

import "sort"

// Value is a JSON value that may be missing, which isn't the same as null.
type Value struct {
	V  any
	OK bool
}

// Some returns a value that exists.
func Some(v any) Value { return Value{V: v, OK: true} }

// Map returns a map as a value. A nil map is missing.
func Map(m map[string]any) Value {
	if m == nil {
		return Value{}
	}
	return Some(m)
}

// Get returns the value of a key.
func Get(m map[string]any, k string) Value {
	v, ok := m[k]
	return Value{V: v, OK: ok}
}

// Index returns an element of a list. It is missing if the list is too short.
func Index(list []any, i int) Value {
	if i >= len(list) {
		return Value{}
	}
	return Some(list[i])
}

// Keys returns the sorted keys of all maps without duplicates.
func Keys(maps ...map[string]any) []string {
	size := 0
	for _, m := range maps {
		size = max(size, len(m))
	}
	all := make(map[string]struct{}, size)
	for _, m := range maps {
		for k := range m {
			all[k] = struct{}{}
		}
	}
	return SortedKeys(all)
}

// SortedKeys returns the sorted keys of a map.
func SortedKeys[T any](m map[string]T) []string {
	keys := make([]string, 0, len(m))
	for k := range m {
		keys = append(keys, k)
	}
	sort.Strings(keys)
	return keys
}

// Copy returns a shallow copy.
func Copy(m map[string]any) map[string]any {
	out := make(map[string]any, len(m))
	for k, v := range m {
		out[k] = v
	}
	return out
}

// MapAt returns the map at a path of keys, or nil if the path holds no map.
func MapAt(body map[string]any, keys ...string) map[string]any {
	for _, key := range keys {
		body, _ = body[key].(map[string]any)
	}
	return body
}

// TextAt returns the string at a path of keys, or "" if the path holds no string.
func TextAt(body map[string]any, keys ...string) string {
	last := len(keys) - 1
	text, _ := MapAt(body, keys[:last]...)[keys[last]].(string)
	return text
}

// MapsAt returns the maps in a list. It omits other elements.
func MapsAt(body map[string]any, key string) []map[string]any {
	list, _ := body[key].([]any)
	out := make([]map[string]any, 0, len(list))
	for _, item := range list {
		if m, ok := item.(map[string]any); ok {
			out = append(out, m)
		}
	}
	return out
}
