package object

import (
	"maps"
	"slices"
)

// Copy returns a deep copy of a JSON value. A nil map or list stays nil.
func Copy[T any](value T) T {
	copied, _ := copyValue(value).(T) // only fails for nil, which is the zero value
	return copied
}

func copyValue(value any) any {
	switch v := value.(type) {
	case map[string]any:
		out := maps.Clone(v)
		for key, item := range out {
			out[key] = copyValue(item)
		}
		return out
	case []any:
		out := slices.Clone(v)
		for i, item := range out {
			out[i] = copyValue(item)
		}
		return out
	default:
		return value
	}
}

// shallow copies only the top level. Its fields can then be set or deleted without
// changing the original.
func shallow(m map[string]any) map[string]any {
	out := make(map[string]any, len(m))
	for key, value := range m {
		out[key] = value
	}
	return out
}

// Field returns the value below nested maps. It returns nil if a key is missing or its
// value isn't a map.
func Field(value any, keys ...string) any {
	for _, key := range keys {
		m, ok := value.(map[string]any)
		if !ok {
			return nil
		}
		value = m[key]
	}
	return value
}
