package rules

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// FieldRule is a rule about one field.
type FieldRule struct {
	At       Place
	Matchers []ResourceMatcher
	Path     RulePath
}

// fieldRule reads a FieldRule.
func (r *reader) fieldRule(n *yamlio.Node, at string) FieldRule {
	return r.ruleAbout(n, at, pathUse{})
}

func (r *reader) ruleAbout(n *yamlio.Node, at string, use pathUse, more ...yamlio.Field) FieldRule {
	rule := FieldRule{At: r.place(n, at)}
	r.strict(n, at, append([]yamlio.Field{
		r.matchersField(&rule.Matchers),
		{Key: "path", Read: func(v *yamlio.Node, at string) { rule.Path = r.path(v, at, use) }},
	}, more...), func() []string {
		return append(absent("resourceMatchers", len(rule.Matchers) == 0), absent("path", len(rule.Path) == 0)...)
	})
	return rule
}

func encodeFieldRule(r FieldRule) node {
	return mappingNode().add("path", pathNode(r.Path)).add("resourceMatchers", matcherNodes(r.Matchers))
}
