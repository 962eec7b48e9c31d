package schema

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"cel.dev/cel-go/cel"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
)

// evaluation evaluates the rules of a schema for one set of values.
type evaluation struct {
	ctx    context.Context //nolint:containedctx // lives for one walk over the values
	schema *Schema
	faults []Fault
	left   int64 // remaining cost for all rules together
}

// evaluate evaluates all rules. It returns an error only if ctx ends.
func (s *Schema) evaluate(ctx context.Context, values, old any) ([]Fault, error) {
	e := &evaluation{ctx: ctx, schema: s, left: celconfig.RuntimeCELCostBudget}
	e.walk(s.root, nil, values, old)
	return e.faults, ctx.Err()
}

// walk walks through the schema and the values together. Items of lists have no old value,
// because list items have no identity.
func (e *evaluation) walk(n *node, path []string, value, old any) {
	if value == nil || e.left <= 0 || e.ctx.Err() != nil {
		return
	}
	for _, r := range n.rules {
		e.evaluateRule(r, n, path, value, old)
	}
	for _, b := range n.branches {
		if b.keyword == "allOf" || b.keyword == "$ref" {
			e.walk(b.node, path, value, old)
		}
	}
	switch v := value.(type) {
	case map[string]any:
		oldMap, _ := old.(map[string]any)
		for _, key := range slices.Sorted(maps.Keys(v)) {
			for _, p := range n.propertySchemas(key) {
				e.walk(p, append(path[:len(path):len(path)], key), v[key], oldMap[key])
			}
		}
	case []any:
		for i, item := range v {
			p := n.ofItem(i)
			if p != nil {
				e.walk(p, append(path[:len(path):len(path)], strconv.Itoa(i)), item, nil)
			}
		}
	}
}

func (e *evaluation) evaluateRule(r *rule, n *node, path []string, value, old any) {
	p := r.typed
	if p == nil {
		p = r.untyped
	}
	if p.usesOld && old == nil && !r.optionalOld {
		return
	}
	result, err := e.run(p, p.rule, r, value, old)
	switch {
	case e.ctx.Err() != nil:
	case e.left <= 0:
		e.addFault(r, path, "the rules exceed the cost limit for these values")
	case err != nil && r.platform && strings.Contains(err.Error(), "no such key"):
	case err != nil:
		e.addFault(r, path, "the rule can't be evaluated: "+reason(err))
	case result != true:
		e.addFault(r, path, e.message(p, r, n, value, old))
	}
}

func (e *evaluation) run(p *program, of cel.Program, r *rule, value, old any) (any, error) {
	result, cost, err := p.evaluate(e.ctx, of, value, old, r.optionalOld)
	e.left -= int64(min(cost, celconfig.RuntimeCELCostBudget)) //nolint:gosec // bounded
	return result, err
}

func (e *evaluation) addFault(r *rule, path []string, text string) {
	at := e.schema.source.placeOf(r.at)
	where := keyOf(path)
	if r.fieldPath != "" {
		where = strings.TrimPrefix(where+"."+strings.TrimPrefix(r.fieldPath, "."), ".")
	}
	e.faults = append(e.faults, Fault{Path: where, Text: text, File: at.file, Line: at.line})
}

// message returns the message of a rule. It doesn't compute the message if the message could
// contain a secret.
func (e *evaluation) message(p *program, r *rule, n *node, value, old any) string {
	if p.message == nil || n.holdsSecret(map[*node]bool{}) {
		return r.message
	}
	text, err := e.run(p, p.message, r, value, old)
	words, isText := text.(string)
	if err == nil && isText && strings.TrimSpace(words) != "" {
		return words
	}
	return r.message
}

// reason returns the kind of an error. It drops the library's text, because that may quote
// values.
func reason(err error) string {
	for _, known := range []string{
		"no such key", "no such overload", "index out of bounds", "division by zero", "modulus by zero",
		"integer overflow", "actual cost limit exceeded",
	} {
		if strings.Contains(err.Error(), known) {
			return known
		}
	}
	return "invalid input values"
}
