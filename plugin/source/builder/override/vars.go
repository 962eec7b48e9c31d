package override

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Vars has the values of --var by name.
type Vars map[string]string

// ParseVars parses the arguments of --var. A line break could add lines to the tazuna.yaml, so it is refused.
func ParseVars(arguments []string) (Vars, error) {
	vars := Vars{}
	for _, argument := range arguments {
		name, value, hasValue := strings.Cut(argument, "=")
		if !hasValue || name == "" || strings.ContainsAny(argument, "\n\r\u0085\u2028\u2029") {
			return nil, fmt.Errorf("--%s: wanted NAME=VALUE on one line", FlagVar)
		}
		vars[name] = value
	}
	return vars, nil
}

// Items lists the variables by name.
func (v Vars) Items() (all []Item) {
	for _, name := range slices.Sorted(maps.Keys(v)) {
		all = append(all, Item{FlagVar, name, v[name]})
	}
	return all
}

// ToValues returns the variables as if --set had given them.
func (v Vars) ToValues() map[string]any {
	values := map[string]any{}
	for name, value := range v {
		values[name] = value
	}
	return values
}
