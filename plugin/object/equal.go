package object

import (
	"math"
	"reflect"
	"slices"
	"strconv"
)

// Equal compares two JSON values deeply. Numbers are compared by value, regardless of
// their Go type. Integers are compared exactly, and fractions as float64, as API
// servers store them. A number never equals a string, so "8080" and 8080 differ in an
// int-or-string field, as they do for the server. A missing key differs from null.
func Equal(a, b any) bool {
	switch x := a.(type) {
	case map[string]any:
		y, ok := b.(map[string]any)
		return ok && equalMaps(x, y)
	case []any:
		y, ok := b.([]any)
		return ok && equalLists(x, y)
	case string:
		y, ok := b.(string)
		return ok && x == y
	case bool:
		y, ok := b.(bool)
		return ok && x == y
	case nil:
		return b == nil
	case int64:
		if y, ok := b.(int64); ok {
			return x == y
		}
	}
	return equalNumbers(a, b)
}

func equalMaps(a, b map[string]any) bool {
	if len(a) != len(b) {
		return false
	}
	for key, x := range a {
		y, ok := b[key]
		if !ok || !Equal(x, y) {
			return false
		}
	}
	return true
}

func equalLists(a, b []any) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range a {
		if !Equal(a[i], b[i]) {
			return false
		}
	}
	return true
}

func equalNumbers(a, b any) bool {
	x, okA := NumberText(a)
	y, okB := NumberText(b)
	if !okA || !okB {
		// These are Go types that JSON doesn't have, such as a caller's []string.
		return okA == okB && reflect.DeepEqual(a, b)
	}
	if x == y {
		return true
	}
	dx, okX := parseDecimal(x)
	dy, okY := parseDecimal(y)
	if !okX || !okY {
		return false
	}
	return dx == dy || (!dx.isInteger() && !dy.isInteger() && equalFloats(x, y))
}

// isInteger reports whether the number is an integer.
func (d decimal) isInteger() bool { return int64(len(d.digits)) <= d.exponent || d.digits == "" }

func equalFloats(x, y string) bool {
	fx, errX := strconv.ParseFloat(x, 64)
	fy, errY := strconv.ParseFloat(y, 64)
	return errX == nil && errY == nil && fx == fy && !math.IsInf(fx, 0)
}

// HasScalar reports whether any scalar or null in a JSON value matches.
func HasScalar(value any, matches func(any) bool) bool {
	switch v := value.(type) {
	case map[string]any:
		for _, item := range v {
			if HasScalar(item, matches) {
				return true
			}
		}
		return false
	case []any:
		return slices.ContainsFunc(v, func(item any) bool { return HasScalar(item, matches) })
	}
	return matches(value)
}

// Contains reports whether applied equals desired, except for keys that defaults have added.
func Contains(applied, desired any) bool {
	switch d := desired.(type) {
	case map[string]any:
		a, _ := applied.(map[string]any)
		for key, value := range d {
			if !Contains(a[key], value) {
				return false
			}
		}
		return true
	case []any:
		a, _ := applied.([]any)
		return slices.EqualFunc(a, d, Contains)
	}
	return desired == nil || Equal(applied, desired)
}
