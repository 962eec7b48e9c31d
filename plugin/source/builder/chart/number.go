package chart

import (
	"encoding/json"
)

// Numbers copies values and converts numbers to float64, the type that Helm gives to
// templates. An integer that float64 can't represent exactly stays an int64.
func Numbers(values map[string]any) map[string]any { return convertMap(values, exactInteger) }

func exactInteger(i int64) any {
	exact := float64(i)
	if exact < 1<<63 && int64(exact) == i {
		return exact
	}
	return i
}

func convertMap(values map[string]any, integer func(int64) any) map[string]any {
	out := make(map[string]any, len(values))
	for key, value := range values {
		out[key] = convertNumbers(value, integer)
	}
	return out
}

func convertNumbers(value any, integer func(int64) any) any {
	switch v := value.(type) {
	case map[string]any:
		return convertMap(v, integer)
	case []any:
		out := make([]any, len(v))
		for i := range v {
			out[i] = convertNumbers(v[i], integer)
		}
		return out
	case int64:
		return integer(v)
	case int:
		return integer(int64(v))
	case json.Number:
		if f, err := v.Float64(); err == nil {
			return f
		}
		return v.String()
	}
	return value
}
