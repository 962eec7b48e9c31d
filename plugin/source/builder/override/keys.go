package override

import (
	"fmt"
	"strconv"
	"strings"
)

// Flatten returns the text of each value of a chart by its key, as --set spells it. A mapping or a list is
// an entry too, besides its items. A null is missing.
func Flatten(values map[string]any) map[string]string {
	flat := map[string]string{}
	flatten(flat, "", values)
	delete(flat, "")
	return flat
}

func flatten(flat map[string]string, key string, value any) {
	switch value := value.(type) {
	case nil:
	case map[string]any:
		flat[key] = "{…}"
		for name, inner := range value {
			flatten(flat, joinKey(key, name), inner)
		}
	case []any:
		flat[key] = fmt.Sprintf("[%d items]", len(value))
		for i, item := range value {
			flatten(flat, fmt.Sprintf("%s[%d]", key, i), item)
		}
	case float64: // a file has 1e+06 where --set has 1000000
		flat[key] = strconv.FormatFloat(value, 'f', -1, 64)
	default:
		flat[key] = fmt.Sprint(value)
	}
}

func joinKey(parent, name string) string {
	return strings.TrimPrefix(parent+"."+strings.ReplaceAll(name, ".", `\.`), ".")
}

// ListKeys returns the keys of the single values in a values file.
func ListKeys(values map[string]any) (keys []string) {
	for _, k := range appendKeys(nil, Key{}, values, false) {
		keys = append(keys, k.Key)
	}
	return keys
}

// Overlap reports whether two keys are equal, or one is inside the other.
func Overlap(a, b string) bool {
	if len(a) > len(b) {
		return Overlap(b, a)
	}
	rest, hasPrefix := strings.CutPrefix(b, a)
	return hasPrefix && (rest == "" || rest[0] == '.' || rest[0] == '[')
}
