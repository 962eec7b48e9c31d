package rules

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// MatcherType is the criterion of a ResourceMatcher.
type MatcherType string

// The types of matchers are their keys in a document.
const (
	MatchAll               MatcherType = "allMatcher"
	MatchAny               MatcherType = "anyMatcher"
	MatchEach              MatcherType = "andMatcher"
	MatchNot               MatcherType = "notMatcher"
	MatchAPIGroupKind      MatcherType = "apiGroupKindMatcher"
	MatchAPIVersionKind    MatcherType = "apiVersionKindMatcher"
	MatchKindNamespaceName MatcherType = "kindNamespaceNameMatcher"
	MatchAnnotations       MatcherType = "hasAnnotationMatcher"
	MatchNamespace         MatcherType = "hasNamespaceMatcher"
	MatchCustomResource    MatcherType = "customResourceMatcher"
	MatchEmptyField        MatcherType = "emptyFieldMatcher"
)

// ResourceMatcher selects objects. Type decides which other fields are used.
type ResourceMatcher struct {
	Type MatcherType
	// Matchers are the inner matchers: at least one for MatchAny and MatchEach, exactly one for
	// MatchNot.
	Matchers []ResourceMatcher
	// APIGroup is used by MatchAPIGroupKind, and APIVersion by MatchAPIVersionKind. Kind is used by
	// both and by MatchKindNamespaceName. The core group is "".
	APIGroup, APIVersion, Kind string
	// Namespace and Name are used by MatchKindNamespaceName. The namespace of cluster-scoped
	// objects is "".
	Namespace, Name string
	// Keys are the annotations that MatchAnnotations requires.
	Keys []string
	// Names are the namespaces of MatchNamespace. If it is empty, every namespaced object matches.
	Names []string
	// Path is the field of MatchEmptyField.
	Path RulePath
}

// matcherKind defines how a type of matcher is read.
type matcherKind struct {
	name MatcherType
	read func(r *reader, n *yamlio.Node, at string, m *ResourceMatcher)
}

// matcherKinds lists all matchers, in the order for messages.
func matcherKinds() []matcherKind {
	return []matcherKind{
		{MatchAll, (*reader).nothingInside},
		{MatchAny, (*reader).innerMatchers},
		{MatchEach, (*reader).innerMatchers},
		{MatchNot, (*reader).innerMatcher},
		{MatchAPIGroupKind, (*reader).apiGroupKind},
		{MatchAPIVersionKind, (*reader).apiVersionKind},
		{MatchKindNamespaceName, (*reader).kindNamespaceName},
		{MatchAnnotations, (*reader).annotationKeys},
		{MatchNamespace, (*reader).namespaceNames},
		{MatchCustomResource, (*reader).nothingInside},
		{MatchEmptyField, (*reader).emptyField},
	}
}

// matchers reads a list of matchers.
func (r *reader) matchers(n *yamlio.Node, at string) []ResourceMatcher {
	var all []ResourceMatcher
	r.List(n, at, func(v *yamlio.Node, at string) { all = append(all, r.matcher(v, at)) })
	return all
}

// deepestMatcher limits the nesting of matchers. With an alias, a matcher can contain itself.
const deepestMatcher = 30

// matcher reads one matcher: a mapping with exactly one key.
func (r *reader) matcher(n *yamlio.Node, at string) ResourceMatcher {
	r.depth++
	defer func() { r.depth-- }()
	if r.depth > deepestMatcher {
		r.Found(n, at, "more than %d nested matchers", deepestMatcher)
		return ResourceMatcher{}
	}
	var m ResourceMatcher
	var met []string
	kinds := matcherKinds()
	fields := make([]yamlio.Field, 0, len(kinds))
	for _, k := range kinds {
		fields = append(fields, yamlio.Field{Key: string(k.name), Read: func(v *yamlio.Node, at string) {
			met = append(met, string(k.name))
			m = ResourceMatcher{Type: k.name}
			k.read(r, v, at, &m)
		}})
	}
	before := r.Findings()
	r.Mapping(n, at, append(fields, r.oldName("allResourceMatcher", MatchAll))...)
	if r.Findings() > before {
		return m
	}
	switch len(met) {
	case 0:
		r.Found(n, at, "no matcher; known: %s", strings.Join(yamlio.Keys(fields), ", "))
	case 1:
	default:
		r.Found(n, at, "wanted one matcher, found %s; to have several, put them into an anyMatcher or andMatcher",
			strings.Join(met, " and "))
	}
	return m
}

// oldName reports a matcher that has been renamed.
func (r *reader) oldName(name string, now MatcherType) yamlio.Field {
	return yamlio.Field{
		Key:  name,
		Read: func(v *yamlio.Node, at string) { r.Found(v, at, "this matcher is called %s now", now) },
	}
}

func (r *reader) nothingInside(n *yamlio.Node, at string, _ *ResourceMatcher) {
	r.Mapping(n, at)
}

func (r *reader) innerMatchers(n *yamlio.Node, at string, m *ResourceMatcher) {
	r.strict(n, at, []yamlio.Field{
		{Key: "matchers", Read: func(v *yamlio.Node, at string) { m.Matchers = r.matchers(v, at) }},
	}, func() []string { return absent("matchers", len(m.Matchers) == 0) })
}

func (r *reader) innerMatcher(n *yamlio.Node, at string, m *ResourceMatcher) {
	r.strict(n, at, []yamlio.Field{
		{Key: "matcher", Read: func(v *yamlio.Node, at string) { m.Matchers = []ResourceMatcher{r.matcher(v, at)} }},
	}, func() []string { return absent("matcher", len(m.Matchers) == 0) })
}

func (r *reader) apiGroupKind(n *yamlio.Node, at string, m *ResourceMatcher) {
	r.strict(n, at, []yamlio.Field{
		{Key: "apiGroup", Read: func(v *yamlio.Node, at string) { m.APIGroup = r.Text(v, at) }},
		{Key: "kind", Read: func(v *yamlio.Node, at string) { m.Kind = r.Text(v, at) }},
	}, func() []string { return absent("kind", m.Kind == "") })
}

func (r *reader) apiVersionKind(n *yamlio.Node, at string, m *ResourceMatcher) {
	r.strict(n, at, []yamlio.Field{
		{Key: "apiVersion", Read: func(v *yamlio.Node, at string) { m.APIVersion = r.Text(v, at) }},
		{Key: "kind", Read: func(v *yamlio.Node, at string) { m.Kind = r.Text(v, at) }},
	}, func() []string {
		return slices.Concat(absent("apiVersion", m.APIVersion == ""), absent("kind", m.Kind == ""))
	})
}

func (r *reader) kindNamespaceName(n *yamlio.Node, at string, m *ResourceMatcher) {
	r.strict(n, at, []yamlio.Field{
		{Key: "kind", Read: func(v *yamlio.Node, at string) { m.Kind = r.Text(v, at) }},
		{Key: "namespace", Read: func(v *yamlio.Node, at string) { m.Namespace = r.Text(v, at) }},
		{Key: "name", Read: func(v *yamlio.Node, at string) { m.Name = r.Text(v, at) }},
	}, func() []string {
		return slices.Concat(absent("kind", m.Kind == ""), absent("name", m.Name == ""))
	})
}

func (r *reader) annotationKeys(n *yamlio.Node, at string, m *ResourceMatcher) {
	r.strict(n, at, []yamlio.Field{
		{Key: "keys", Read: func(v *yamlio.Node, at string) { m.Keys = r.Texts(v, at) }},
	}, func() []string { return absent("keys", len(m.Keys) == 0) })
}

func (r *reader) namespaceNames(n *yamlio.Node, at string, m *ResourceMatcher) {
	r.Mapping(n, at, []yamlio.Field{
		{Key: "names", Read: func(v *yamlio.Node, at string) { m.Names = r.Texts(v, at) }},
	}...)
}

func (r *reader) emptyField(n *yamlio.Node, at string, m *ResourceMatcher) {
	r.strict(n, at, []yamlio.Field{
		{Key: "path", Read: func(v *yamlio.Node, at string) { m.Path = r.path(v, at, pathUse{}) }},
	}, func() []string { return absent("path", len(m.Path) == 0) })
}

func matcherNodes(matchers []ResourceMatcher) node { return encodeList(matchers, matcherNode) }

// matcherNode writes a matcher on one line, unless it contains other matchers.
func matcherNode(m ResourceMatcher) node {
	inside := mappingNode()
	switch m.Type {
	case MatchAny, MatchEach:
		return mappingNode().add(string(m.Type), inside.add("matchers", matcherNodes(m.Matchers)))
	case MatchNot:
		for _, inner := range m.Matchers {
			inside.add("matcher", matcherNode(inner))
		}
		return mappingNode().add(string(m.Type), inside)
	case MatchAPIGroupKind:
		inside.add("apiGroup", textNode(m.APIGroup)).text("kind", m.Kind)
	case MatchAPIVersionKind:
		inside.text("apiVersion", m.APIVersion).text("kind", m.Kind)
	case MatchKindNamespaceName:
		inside.text("kind", m.Kind).text("namespace", m.Namespace).text("name", m.Name)
	case MatchAnnotations:
		inside.add("keys", encodeList(m.Keys, textNode))
	case MatchNamespace:
		if len(m.Names) > 0 {
			inside.add("names", encodeList(m.Names, textNode))
		}
	case MatchEmptyField:
		inside.add("path", pathNode(m.Path))
	}
	return mappingNode().add(string(m.Type), inside.flow())
}

// matchersField reads the key resourceMatchers, which nearly every rule has.
func (r *reader) matchersField(into *[]ResourceMatcher) yamlio.Field {
	return yamlio.Field{Key: "resourceMatchers", Read: func(v *yamlio.Node, at string) { *into = r.matchers(v, at) }}
}
