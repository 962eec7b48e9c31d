package schema

import (
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Example returns example settings that the schema probably accepts. For each value it uses, in
// this order, x-example, the first of x-examples, the default, the first value of an enum, or a
// placeholder of the right type. A list gets one item. Example lets authors try a package
// without settings.
func (s *Schema) Example() map[string]any { return s.buildExample(false) }

// SmallestExample is Example without the optional properties.
func (s *Schema) SmallestExample() map[string]any { return s.buildExample(true) }

func (s *Schema) buildExample(onlyRequired bool) map[string]any {
	e := exampleBuilder{left: maxExample, onlyRequired: onlyRequired}
	values, _ := e.value(s.root, nil).(map[string]any)
	if values == nil {
		values = map[string]any{}
	}
	return values
}

// maxExample limits the number of values in an example.
const maxExample = 10_000

// exampleBuilder creates examples. Its methods get the enclosing schemas in within, and don't create
// an example of a schema inside itself.
type exampleBuilder struct {
	left         int
	onlyRequired bool
}

func (e *exampleBuilder) value(n *node, within []*node) any {
	e.left--
	if e.left < 0 || slices.Contains(within, n) {
		return nil
	}
	within = append(within[:len(within):len(within)], n)
	switch {
	case len(n.examples) > 0:
		return e.addMissing(n, object.Copy(n.examples[0]), within)
	case len(n.enum) > 0 && n.fallback == nil:
		return object.Copy(n.enum[0])
	case n.fallback != nil:
		return e.addMissing(n, object.Copy(n.fallback), within)
	case len(n.types) == 0 && len(n.properties) == 0:
		for _, b := range n.branches {
			if b.keyword != "not" {
				return e.value(b.node, within)
			}
		}
	}
	return e.placeholder(n, within)
}

// addMissing adds missing properties to an object from an example or a default.
func (e *exampleBuilder) addMissing(n *node, value any, within []*node) any {
	given, isMap := value.(map[string]any)
	if !isMap {
		return value
	}
	for _, name := range slices.Sorted(maps.Keys(n.properties)) {
		_, there := given[name]
		if there || (e.onlyRequired && !slices.Contains(n.required, name)) {
			continue
		}
		made := e.value(n.properties[name], within)
		if made != nil {
			given[name] = made
		}
	}
	return given
}

func (e *exampleBuilder) placeholder(n *node, within []*node) any {
	kind := "object"
	if len(n.types) > 0 {
		kind = n.types[0]
	} else if len(n.properties) == 0 {
		return nil
	}
	switch kind {
	case "object":
		return e.addMissing(n, map[string]any{}, within)
	case "array":
		item := n.ofItem(0)
		if item == nil {
			return []any{}
		}
		made := e.value(item, within)
		if made != nil {
			return []any{made}
		}
		return []any{}
	case "integer", "number":
		return n.number()
	case "boolean":
		return false
	case "string":
		return n.text()
	}
	return nil
}

// number returns the minimum, or 1 if the schema sets no minimum.
func (n *node) number() any {
	switch least := n.raw["minimum"].(type) {
	case nil:
		return int64(1)
	case int64:
		if n.raw["exclusiveMinimum"] == true {
			return least + 1
		}
		return least
	default:
		return least
	}
}

// text returns an example for the format and the length limits.
func (n *node) text() string {
	switch n.raw["format"] {
	case "date":
		return "2026-01-01"
	case "date-time":
		return "2026-01-01T00:00:00Z"
	case "duration":
		return "1m"
	case "email":
		return "someone@example.com"
	case "uri":
		return "https://example.com"
	case "ipv4":
		return "192.0.2.1"
	case "ipv6":
		return "2001:db8::1"
	case "hostname":
		return "example.com"
	case "uuid":
		return "00000000-0000-4000-8000-000000000000"
	case "byte":
		return "ZXhhbXBsZQ=="
	}
	text := "example"
	if least, isInt := n.raw["minLength"].(int64); isInt {
		for int64(len(text)) < min(least, 1<<12) {
			text += "-example"
		}
	}
	if most, isInt := n.raw["maxLength"].(int64); isInt && most >= 0 && int64(len(text)) > most {
		text = text[:most]
	}
	return text
}
