package helmfile

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

// HintFile is the name of the file that describes the variables of a helmfile. It is in
// the same directory as the helmfile.
const HintFile = "tazuna.hint.yaml"

// Hint is a hint file. It describes the variables of a helmfile and the conditions for
// them.
type Hint struct {
	Path string
	Vars []HintVar
	// Rules are conditions that concern several variables.
	Rules []HintRule
}

// HintVar describes one variable.
type HintVar struct {
	Name string
	// Type is string, slice or map.
	Type     string
	Required bool
	// Default is the value of a variable that isn't set. If it is nil, the zero value
	// of the type is used.
	Default any
	// Format is the required format of a string. An empty string is always valid.
	Format string
	// The variable is required if one of the variables in RequiredWith is set, or if
	// none of those in RequiredWithout is set.
	RequiredWith, RequiredWithout []string
	Line                          int
}

// HintRule requires at least one of its variables.
type HintRule struct {
	Vars    []string
	Message string
}

// Complete validates the given variables and adds defaults. Conditions only take given
// variables into account, not defaults. The error lists every fault by variable name,
// without values.
func (h *Hint) Complete(given Values) (Values, error) {
	var errs []error
	fault := func(format string, args ...any) {
		errs = append(errs, fmt.Errorf("%s: %s", h.Path, fmt.Sprintf(format, args...)))
	}
	var out Values
	for name, value := range given.all {
		_, secret := given.secret[name]
		out.Set(name, value, secret)
	}
	for _, v := range h.Vars {
		value, ok := given.Get(v.Name)
		switch {
		case ok:
			if err := v.check(value); err != nil {
				fault("var %s: %v", v.Name, err)
			}
			continue
		case v.Required:
			fault("var %s is required", v.Name)
		case v.requiredBecause(given) != "":
			fault("var %s is required %s", v.Name, v.requiredBecause(given))
		}
		out.Set(v.Name, v.value(), false)
	}
	for _, rule := range h.Rules {
		if !slices.ContainsFunc(rule.Vars, given.has) {
			fault("%s", rule.text())
		}
	}
	return out, errors.Join(errs...)
}

func (v Values) has(name string) bool {
	_, ok := v.all[name]
	return ok
}

func (r HintRule) text() string {
	if r.Message != "" {
		return r.Message
	}
	return "one of the vars " + quotedNames(r.Vars) + " is required"
}

// requiredBecause returns the reason why a missing variable is required, or "" if it isn't
// required.
func (v HintVar) requiredBecause(given Values) string {
	for _, other := range v.RequiredWith {
		if given.has(other) {
			return "because " + other + " is given"
		}
	}
	if len(v.RequiredWithout) > 0 && !slices.ContainsFunc(v.RequiredWithout, given.has) {
		return "because none of " + quotedNames(v.RequiredWithout) + " is given"
	}
	return ""
}

// value returns the default of the variable.
func (v HintVar) value() any {
	switch {
	case v.Default != nil:
		return v.Default
	case v.Type == "slice":
		return []any{}
	case v.Type == "map":
		return map[string]any{}
	}
	return ""
}

// check validates the type and format of a value.
func (v HintVar) check(value any) error {
	found := describeType(value)
	if found != v.Type {
		return fmt.Errorf("wanted a %s, found a %s", v.Type, found)
	}
	text, _ := value.(string)
	if v.Format == "" || text == "" {
		return nil
	}
	if !formats()[v.Format](text) {
		return fmt.Errorf("the value isn't a valid %s", v.Format)
	}
	return nil
}

func describeType(value any) string {
	switch value.(type) {
	case string:
		return "string"
	case []any:
		return "slice"
	case map[string]any:
		return "map"
	}
	return fmt.Sprintf("%T", value)
}

// ParseHint parses a hint file.
func ParseHint(text []byte, path string, lenient bool) (*Hint, error) {
	h := &Hint{Path: path}
	_, err := config.ReadDocument(text, path, "a hint file with vars", lenient, func(r config.Reader, root *yamlio.Node) {
		hintReader{r, h}.root(root)
	})
	if err != nil {
		return nil, err
	}
	return h, nil
}

type hintReader struct {
	config.Reader
	hint *Hint
}

func (r hintReader) root(n *yamlio.Node) {
	ignore := func(*yamlio.Node, string) {}
	var rules []*yamlio.Node
	r.Mapping(n, "",
		yamlio.Field{Key: "apiVersion", Read: ignore},
		yamlio.Field{Key: "kind", Read: ignore},
		yamlio.Field{Key: "vars", Read: func(v *yamlio.Node, at string) {
			r.Entries(v, at, func(key, value *yamlio.Node, at string) {
				r.hint.Vars = append(r.hint.Vars, r.variable(key.Value, value, at))
			})
		}},
		yamlio.Field{Key: "rules", Read: func(v *yamlio.Node, at string) {
			r.List(v, at, func(v *yamlio.Node, at string) {
				rules = append(rules, v)
				r.hint.Rules = append(r.hint.Rules, r.rule(v, at))
			})
		}},
	)
	r.checkReferences(rules)
}

func (r hintReader) variable(name string, n *yamlio.Node, at string) HintVar {
	v := HintVar{Name: name, Line: r.Line(n)}
	before := r.Findings()
	r.Mapping(n, at,
		yamlio.Field{
			Key:  "type",
			Read: func(n *yamlio.Node, at string) { v.Type = r.OneOf(n, at, "string", "slice", "map") },
		},
		yamlio.Field{Key: "required", Read: func(n *yamlio.Node, at string) { v.Required = r.Bool(n, at) }},
		yamlio.Field{Key: "default", Read: func(n *yamlio.Node, at string) { v.Default = r.readAny(n, at) }},
		yamlio.Field{Key: "description", Read: func(n *yamlio.Node, at string) { r.Text(n, at) }},
		yamlio.Field{Key: "format", Read: func(n *yamlio.Node, at string) {
			v.Format = r.OneOf(n, at, slices.Sorted(maps.Keys(formats()))...)
		}},
		yamlio.Field{Key: "required_with", Read: func(n *yamlio.Node, at string) { v.RequiredWith = r.Texts(n, at) }},
		yamlio.Field{
			Key:  "required_without",
			Read: func(n *yamlio.Node, at string) { v.RequiredWithout = r.Texts(n, at) },
		},
	)
	if r.Findings() == before {
		r.checkConsistency(n, at, v)
	}
	return v
}

// checkConsistency reports contradictions in the description of a variable.
func (r hintReader) checkConsistency(n *yamlio.Node, at string, v HintVar) {
	conditional := len(v.RequiredWith)+len(v.RequiredWithout) > 0
	switch {
	case v.Type == "":
		r.Missing(n, at, "type")
	case v.Required && v.Default != nil:
		r.Found(n, at, "a required variable can't have a default")
	case v.Required && conditional:
		r.Found(n, at, "a required variable can't have required_with or required_without")
	case v.Format != "" && v.Type != "string":
		r.Found(n, at, "format only applies to strings, but the variable is a %s", v.Type)
	case v.Default != nil:
		if err := v.check(v.Default); err != nil {
			r.Found(n, at+".default", "%v", err)
		}
	}
}

func (r hintReader) readAny(n *yamlio.Node, at string) any {
	var value any
	if err := n.Decode(&value); err != nil {
		r.Found(n, at, "%v", err)
	}
	return value
}

func (r hintReader) rule(n *yamlio.Node, at string) HintRule {
	rule := HintRule{}
	kind := ""
	before := r.Findings()
	r.Mapping(n, at,
		yamlio.Field{Key: "type", Read: func(v *yamlio.Node, at string) { kind = r.OneOf(v, at, "oneof_required") }},
		yamlio.Field{Key: "vars", Read: func(v *yamlio.Node, at string) { rule.Vars = r.Texts(v, at) }},
		yamlio.Field{Key: "message", Read: func(v *yamlio.Node, at string) { rule.Message = r.Text(v, at) }},
	)
	switch {
	case r.Findings() > before:
	case kind == "":
		r.Missing(n, at, "type")
	case len(rule.Vars) < 2:
		r.Found(n, at, "wanted two or more vars, found %d", len(rule.Vars))
	}
	return rule
}

// checkReferences reports references to undeclared variables.
func (r hintReader) checkReferences(rules []*yamlio.Node) {
	declared := func(name string) bool {
		return slices.ContainsFunc(r.hint.Vars, func(v HintVar) bool { return v.Name == name })
	}
	for _, v := range r.hint.Vars {
		for _, other := range slices.Concat(v.RequiredWith, v.RequiredWithout) {
			if !declared(other) {
				r.Found(&yamlio.Node{Line: v.Line}, "vars."+v.Name, "no variable is named %q", other)
			}
		}
	}
	for i, rule := range r.hint.Rules {
		for _, other := range rule.Vars {
			if !declared(other) {
				r.Found(rules[i], fmt.Sprintf("rules[%d]", i), "no variable is named %q", strings.TrimSpace(other))
			}
		}
	}
}
