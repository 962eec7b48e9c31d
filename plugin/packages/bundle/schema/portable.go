package schema

import (
	"strings"

	"cel.dev/cel-go/cel"
	celconfig "k8s.io/apiserver/pkg/apis/cel"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
)

// checkPortable warns about rules that work here but fail on the platform. The platform
// compiles rules without types and without the libraries of Kubernetes, and converts all
// numbers to doubles. So 3 % 2 and 3 - 1 fail there. checkPortable evaluates the rules with
// example values.
func (s *Schema) checkPortable(nodes []*node) []yamlio.Finding {
	var findings []yamlio.Finding
	for _, n := range nodes {
		if len(n.rules) == 0 {
			continue
		}
		value := (&exampleBuilder{left: maxExample}).value(n, nil)
		n.fill(value)
		for _, r := range n.rules {
			name := r.findUndeclared(n)
			if name != "" {
				findings = append(findings, s.source.finding(bundle.Warning, r.at,
					"the rule reads %s, which is not declared, so the rule always passes", name))
			}
			why := r.explainFailure(value)
			if r.platform && why != "" {
				findings = append(findings, s.source.finding(bundle.Warning, r.at, "%s", why))
			}
		}
	}
	return findings
}

// findUndeclared returns a field that a rule reads but that the schema doesn't declare, or "".
func (r *rule) findUndeclared(n *node) string {
	_, rest, found := strings.Cut(r.misfit, "undefined field '")
	name, _, closed := strings.Cut(rest, "'")
	if !found || !closed || n.declares(name, map[*node]bool{}) {
		return ""
	}
	return name
}

// declares reports whether the schema, or a schema below it, declares a property or allows
// undeclared ones.
func (n *node) declares(name string, seen map[*node]bool) bool {
	if seen[n] {
		return false
	}
	seen[n] = true
	if n.open || len(n.propertySchemas(name)) > 0 {
		return true
	}
	for _, below := range n.children() {
		if below.declares(name, seen) {
			return true
		}
	}
	return false
}

// explainFailure returns the reason why the platform can't evaluate a rule. It returns "" if the
// platform can, or if the example value doesn't show it.
func (r *rule) explainFailure(value any) string {
	env, err := cel.NewEnv(cel.Variable("self", platformType(value)), cel.Variable("oldSelf", cel.DynType))
	if err != nil {
		return ""
	}
	ast, issues := env.Compile(r.expression)
	if issues.Err() != nil {
		return "the platform doesn't compile this rule: " + oneLine(issues.Err().Error())
	}
	program, err := env.Program(ast, cel.CostLimit(celconfig.PerCallLimit))
	if err != nil || value == nil {
		return ""
	}
	_, _, err = program.Eval(map[string]any{"self": toDoubles(value), "oldSelf": toDoubles(value)})
	if err == nil || !strings.Contains(err.Error(), "no such overload") {
		return ""
	}
	return "the platform can't evaluate this rule, because all numbers are doubles there: wrap them in int(…), or write 1.0 instead of 1"
}

func platformType(value any) *cel.Type {
	switch value.(type) {
	case map[string]any:
		return cel.MapType(cel.StringType, cel.DynType)
	case []any:
		return cel.ListType(cel.DynType)
	}
	return cel.DynType
}
