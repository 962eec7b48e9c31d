package schema

import (
	"encoding/json"
	"errors"
	"maps"
	"math"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/santhosh-tekuri/jsonschema/v6/kind"
)

// boundInteger limits integers to 64 bits, as on the platform. It keeps the author's limits. It
// also keeps an exclusive limit without a number, which the library rejects.
func boundInteger(schema map[string]any) {
	var types []any
	switch t := schema["type"].(type) {
	case string:
		types = []any{t}
	case []any:
		types = t
	}
	if !slices.Contains(types, any("integer")) || slices.Contains(types, any("number")) {
		return
	}
	least := schema["minimum"]
	if (least == nil && schema["exclusiveMinimum"] == nil) || beyondInteger(least) < 0 {
		schema["minimum"] = int64(math.MinInt64)
	}
	most := schema["maximum"]
	if (most == nil && schema["exclusiveMaximum"] == nil) || beyondInteger(most) > 0 {
		schema["maximum"] = int64(math.MaxInt64)
	}
}

// beyondInteger returns -1 for a number below the range of int64, 1 for a number above it, and
// 0 otherwise.
func beyondInteger(value any) int {
	text, isNumber := value.(json.Number)
	if !isNumber {
		return 0
	}
	f, _ := text.Float64() // ±Inf with an error, which is also out of range
	switch {
	case f < math.MinInt64:
		return -1
	case f >= math.MaxInt64:
		return 1
	}
	return 0
}

// integerText returns the message for a limit that boundInteger has set, or "" for any other
// limit.
func integerText(bound *big.Rat) string {
	switch {
	case bound.Cmp(new(big.Rat).SetInt64(math.MaxInt64)) == 0:
		return "wanted a 64-bit integer, found a larger one"
	case bound.Cmp(new(big.Rat).SetInt64(math.MinInt64)) == 0:
		return "wanted a 64-bit integer, found a smaller one"
	}
	return ""
}

// overflows reports numbers that don't fit in a float64. The library must not get them, because
// it would write out all their digits. n is the nearest known schema of the value.
func (s *Schema) overflows(n *node, path []string, value any) []Fault {
	var all []Fault
	switch v := value.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			below := n
			if len(n.propertySchemas(key)) > 0 {
				below = n.propertySchemas(key)[0]
			}
			all = append(all, s.overflows(below, append(path[:len(path):len(path)], key), v[key])...)
		}
	case []any:
		for i, item := range v {
			below := n
			if n.ofItem(i) != nil {
				below = n.ofItem(i)
			}
			all = append(all, s.overflows(below, append(path[:len(path):len(path)], strconv.Itoa(i)), item)...)
		}
	case json.Number:
		if isOverflow(v.String()) {
			at := s.source.placeOf(n.at)
			all = append(all, Fault{
				Path: keyOf(path),
				Text: "wanted a finite number, found " + overflowText,
				File: at.file,
				Line: at.line,
			})
		}
	}
	return all
}

const overflowText = "a number that doesn't fit in 64 bits"

// isOverflow reports whether a text is a number that is too large for a float64, or so small
// that it becomes 0.
func isOverflow(text string) bool {
	f, err := strconv.ParseFloat(text, 64)
	if err != nil {
		return errors.Is(err, strconv.ErrRange)
	}
	digits, _, _ := strings.Cut(strings.ToLower(text), "e")
	return f == 0 && strings.ContainsAny(digits, "123456789")
}

// fixOverflowErrors corrects the message for numbers such as 1e400. YAML parsers convert them to
// text, so the library reports a wrong type.
func fixOverflowErrors(e *jsonschema.ValidationError, values any) {
	for _, cause := range e.Causes {
		fixOverflowErrors(cause, values)
	}
	k, isType := e.ErrorKind.(*kind.Type)
	if !isType || (!slices.Contains(k.Want, "integer") && !slices.Contains(k.Want, "number")) {
		return
	}
	text, isText := instanceAt(values, e.InstanceLocation).(string)
	if isText && isOverflow(text) {
		k.Got = overflowText
	}
}

// instanceAt returns the value at a path of the library, or nil if the path doesn't exist.
func instanceAt(value any, path []string) any {
	for _, key := range path {
		switch v := value.(type) {
		case map[string]any:
			value = v[key]
		case []any:
			i, err := strconv.Atoi(key)
			if err != nil || i < 0 || i >= len(v) {
				return nil
			}
			value = v[i]
		default:
			return nil
		}
	}
	return value
}
