package review

import (
	"maps"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// source describes where a variable gets its value.
type source string

func isSource(s fields.Value) bool {
	_, ok := s.V.(source)
	return ok
}

// unwrapVariables returns the change of a variable with plain values. If a literal takes the place of a key of a Secret
// or a ConfigMap, the old side only names that object.
func unwrapVariables(c report.Change) report.Change {
	c.After = unwrapVariable(c.After, true)
	c.Before = unwrapVariable(c.Before, !c.After.OK || isSource(c.After))
	return c
}

// unwrapVariable returns the value of a variable, or its source. It leaves unusual variables as they are.
func unwrapVariable(variable fields.Value, showsKey bool) fields.Value {
	body, isMap := variable.V.(map[string]any)
	switch {
	case isMap && len(body) == 0:
		return fields.Some("")
	case len(body) != 1:
		return variable
	case body["value"] != nil:
		return fields.Some(body["value"])
	case body["valueFrom"] != nil:
		return fields.Some(source("(" + describeSource(body["valueFrom"], showsKey) + ")"))
	}
	return variable
}

// describeSource returns a text such as "Secret db, key host".
func describeSource(valueFrom any, showsKey bool) string {
	from, _ := valueFrom.(map[string]any)
	for field, kind := range map[string]string{"secretKeyRef": "Secret", "configMapKeyRef": "ConfigMap"} {
		ref := maps.Clone(fields.MapAt(from, field))
		if ref["optional"] == true {
			kind = "optional " + kind
			delete(ref, "optional")
		}
		isPlain := len(from) == 1 && len(ref) == 2 && ref["name"] != nil && ref["key"] != nil
		switch {
		case isPlain && showsKey:
			return kind + " " + flow(ref["name"]) + ", key " + flow(ref["key"])
		case isPlain:
			return "from " + kind + " " + flow(ref["name"])
		}
	}
	ref := fields.MapAt(from, "fieldRef")
	if len(from) == 1 && len(ref) == 1 && ref["fieldPath"] != nil {
		return "from the Pod's " + flow(ref["fieldPath"])
	}
	return "from " + flow(valueFrom)
}
