package rules

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// TemplateRule defines which objects refer to the matching versioned objects.
type TemplateRule struct {
	At         Place
	Matchers   []ResourceMatcher
	References []ObjectReference
}

// ObjectReference is a field that refers to another object.
type ObjectReference struct {
	// Matchers select the referring objects.
	Matchers []ResourceMatcher
	// Path is the path of the map with the name.
	Path RulePath
	// NameKey is the key of the name in this map; empty means "name".
	NameKey string
}

func (r *reader) templateRule(n *yamlio.Node, at string) TemplateRule {
	rule := TemplateRule{At: r.place(n, at)}
	r.strict(n, at, []yamlio.Field{
		r.matchersField(&rule.Matchers),
		{Key: "affectedResources", Read: func(v *yamlio.Node, at string) {
			r.Mapping(v, at, []yamlio.Field{{Key: "objectReferences", Read: each(r, &rule.References, r.objectReference)}}...)
		}},
	}, func() []string {
		return append(absent("resourceMatchers", len(rule.Matchers) == 0),
			absent("affectedResources.objectReferences", len(rule.References) == 0)...)
	})
	return rule
}

func (r *reader) objectReference(n *yamlio.Node, at string) ObjectReference {
	var ref ObjectReference
	r.strict(n, at, []yamlio.Field{
		r.matchersField(&ref.Matchers),
		{Key: "path", Read: func(v *yamlio.Node, at string) { ref.Path = r.path(v, at, pathUse{}) }},
		{Key: "nameKey", Read: func(v *yamlio.Node, at string) { ref.NameKey = r.Text(v, at) }},
	}, func() []string {
		return append(absent("resourceMatchers", len(ref.Matchers) == 0), absent("path", len(ref.Path) == 0)...)
	})
	return ref
}

func encodeTemplateRule(r TemplateRule) node {
	references := encodeList(r.References, func(ref ObjectReference) node {
		return mappingNode().
			add("path", pathNode(ref.Path)).
			add("resourceMatchers", matcherNodes(ref.Matchers)).
			text("nameKey", ref.NameKey)
	})
	return mappingNode().
		add("resourceMatchers", matcherNodes(r.Matchers)).
		add("affectedResources", mappingNode().add("objectReferences", references))
}
