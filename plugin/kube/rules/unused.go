package rules

import (
	"fmt"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// Warnings reports rules and annotations that have no effect on these objects, usually because they are
// misspelt.
func Warnings(c *Config, objects []object.Object) []object.Mistake {
	return slices.Concat(unusedRules(c, objects), misspelt(objects))
}

// unusedRules reports the user's rules that match none of the objects, for example because of a
// misspelt kind. It ignores built-in rules, since many of them match nothing in most runs.
func unusedRules(c *Config, objects []object.Object) []object.Mistake {
	if c == nil {
		return nil
	}
	var out []object.Mistake
	for _, rule := range c.Rules() {
		used := rule.At.Default() || slices.ContainsFunc(objects, func(o object.Object) bool {
			return selectsAny(rule.Matchers, o.Body)
		})
		if !used {
			out = append(out, object.Mistake{Text: fmt.Sprintf("%s: the rule matches no object", rule.At)})
		}
	}
	return out
}

// misspelt reports unknown annotations with kapp's prefix.
func misspelt(objects []object.Object) []object.Mistake {
	var out []object.Mistake
	for _, o := range objects {
		annotations := fields.MapAt(o.Body, "metadata", "annotations")
		for _, key := range slices.Sorted(maps.Keys(annotations)) {
			text := MisspeltAnnotation(key)
			if text != "" {
				out = append(out, object.NewMistake(o.Origin.String(), o.Ref(), text))
			}
		}
	}
	return out
}
