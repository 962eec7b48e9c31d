package schema

import (
	"maps"
	"slices"
	"strings"
)

// closer converts a schema to plain JSON schema. It closes objects, converts nullable to a
// type, and removes extensions. Paths in the result are the same as in the source.
type closer struct {
	rendering bool // apply x-required-for-helm
}

// convertRoot converts the schema of the whole document, which is always an object, even without a
// type.
func (c closer) convertRoot(raw map[string]any) any {
	out := c.schema(raw, false, false)
	of, isMap := out.(map[string]any)
	if isMap && of["$ref"] == nil && of["additionalProperties"] == nil {
		of["additionalProperties"] = false
	}
	return out
}

// schema converts one schema. branch means that the schema is in a branch of allOf, anyOf,
// oneOf or not. loose means that an object at this level isn't closed by default.
func (c closer) schema(value any, branch, loose bool) any {
	raw, isMap := value.(map[string]any)
	if !isMap {
		return value // the library reports the mistake
	}
	out := map[string]any{}
	for key, v := range raw {
		switch {
		case strings.HasPrefix(key, "x-"), key == "nullable", key == "default", key == "example", key == "discriminator":
		case key == "required" && isEmptyList(v):
		default:
			out[key] = c.keyword(key, v, branch)
		}
	}
	if names, given := c.requiredForHelm(raw); given {
		out["required"] = names
	}
	boundInteger(out)
	if raw["nullable"] == true {
		allowNull(out)
	}
	_, said := out["additionalProperties"]
	if !said && !loose && c.closes(raw, branch) {
		out["additionalProperties"] = false
	}
	return withReference(out)
}

// closes reports whether an object without additionalProperties allows only declared
// properties.
func (c closer) closes(raw map[string]any, branch bool) bool {
	if raw["$ref"] != nil {
		return false // the target of the reference is closed
	}
	if raw["type"] == "object" {
		return true
	}
	return !branch && (raw["properties"] != nil || raw["patternProperties"] != nil)
}

func (c closer) keyword(key string, value any, branch bool) any {
	switch key {
	case "properties", "definitions":
		return c.convertEach(value, branch, false)
	case "patternProperties":
		return c.convertEach(value, branch, true)
	case "additionalProperties", "additionalItems":
		return c.schema(value, branch, true)
	case "not":
		return c.schema(value, true, false)
	case "items":
		if list, isList := value.([]any); isList {
			return c.list(list, branch)
		}
		return c.schema(value, branch, false)
	case "allOf", "anyOf", "oneOf":
		if list, isList := value.([]any); isList {
			return c.list(list, true)
		}
	}
	return value
}

func (c closer) convertEach(value any, branch, loose bool) any {
	of, isMap := value.(map[string]any)
	if !isMap {
		return value
	}
	out := make(map[string]any, len(of))
	for name, v := range of {
		out[name] = c.schema(v, branch, loose)
	}
	return out
}

func (c closer) list(of []any, branch bool) []any {
	out := make([]any, len(of))
	for i, v := range of {
		out[i] = c.schema(v, branch, false)
	}
	return out
}

// requiredForHelm returns the properties that are required when templates are rendered.
func (c closer) requiredForHelm(raw map[string]any) (names any, given bool) {
	if !c.rendering {
		return nil, false
	}
	switch more := raw[helmKey].(type) {
	case string:
		return union(raw["required"], []any{more}), true
	case []any:
		return union(raw["required"], more), true
	}
	return nil, false
}

func isEmptyList(v any) bool {
	list, isList := v.([]any)
	return isList && len(list) == 0
}

// allowNull converts nullable, which JSON schema doesn't have, to the type "null".
func allowNull(schema map[string]any) {
	switch t := schema["type"].(type) {
	case string:
		schema["type"] = []any{t, "null"}
	case []any:
		if !slices.Contains(t, any("null")) {
			schema["type"] = append(slices.Clone(t), "null")
		}
	}
	enum, isList := schema["enum"].([]any)
	if isList && !slices.Contains(enum, nil) {
		schema["enum"] = append(slices.Clone(enum), nil)
	}
}

// withReference moves a $ref with other keywords beside it into allOf, because draft 4 would
// ignore the other keywords.
func withReference(schema map[string]any) any {
	reference, given := schema["$ref"]
	if !given {
		return schema
	}
	rest := maps.Clone(schema)
	for _, key := range []string{"$ref", "title", "description", "deprecated", "readOnly", "writeOnly"} {
		delete(rest, key)
	}
	if len(rest) == 0 {
		return map[string]any{"$ref": reference}
	}
	branches, _ := rest["allOf"].([]any)
	rest["allOf"] = append(slices.Clone(branches), map[string]any{"$ref": reference})
	return rest
}
