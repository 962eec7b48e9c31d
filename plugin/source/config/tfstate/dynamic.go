package tfstate

import "slices"

// unwrap replaces the attributes of dynamic type with their values. A state stores such an attribute
// as {"value": …, "type": …}. The value inside has no further wrappers, and the items of a list
// can't have any.
func unwrap(value any) any {
	fields, isMap := value.(map[string]any)
	if !isMap {
		return value
	}
	inner, exists := fields["value"]
	if exists && len(fields) == 2 && hasType(inner, fields["type"]) {
		return inner
	}
	out := make(map[string]any, len(fields))
	for key, field := range fields {
		out[key] = unwrap(field)
	}
	return out
}

// hasType reports whether a type is written as Terraform writes it, and fits a value. An ordinary
// block can have the fields value and type too.
func hasType(value, written any) bool {
	name, _ := written.(string)
	parts, isList := written.([]any)
	if isList && len(parts) >= 2 {
		name, _ = parts[0].(string)
		name += "(…)"
	}
	lists := []string{"list(…)", "set(…)", "tuple(…)"}
	maps := []string{"map(…)", "object(…)"}
	switch value.(type) {
	case nil:
		return slices.Contains(slices.Concat(lists, maps, []string{"string", "bool", "number", "dynamic"}), name)
	case string:
		return name == "string"
	case bool:
		return name == "bool"
	case []any:
		return slices.Contains(lists, name)
	case map[string]any:
		return slices.Contains(maps, name)
	}
	return name == "number"
}
