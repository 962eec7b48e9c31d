package rules

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// selectsAny reports whether one of the matchers selects the object. A nil body is never selected.
func selectsAny(matchers []ResourceMatcher, body map[string]any) bool {
	return body != nil && newSubject(body).matchesAny(matchers)
}

// subject is an object with the values that matchers need.
type subject struct {
	body       map[string]any
	ref        object.Ref
	apiVersion string
}

func newSubject(body map[string]any) *subject {
	apiVersion, _ := body["apiVersion"].(string)
	return &subject{body: body, ref: object.RefOf(body), apiVersion: apiVersion}
}

// matchesAny reports whether one of the matchers selects the object, and matchesAll whether all of them do.
func (s *subject) matchesAny(matchers []ResourceMatcher) bool {
	for i := range matchers {
		if s.isChosen(&matchers[i]) {
			return true
		}
	}
	return false
}

func (s *subject) matchesAll(matchers []ResourceMatcher) bool {
	for i := range matchers {
		if !s.isChosen(&matchers[i]) {
			return false
		}
	}
	return true
}

func (s *subject) isChosen(m *ResourceMatcher) bool {
	switch m.Type {
	case MatchAll:
		return true
	case MatchAny:
		return s.matchesAny(m.Matchers)
	case MatchEach:
		return s.matchesAll(m.Matchers)
	case MatchNot:
		return !s.matchesAny(m.Matchers)
	case MatchAPIGroupKind:
		return s.ref.Kind == m.Kind && s.ref.Group == m.APIGroup
	case MatchAPIVersionKind:
		return s.ref.Kind == m.Kind && s.apiVersion == m.APIVersion
	case MatchKindNamespaceName:
		return s.ref.Kind == m.Kind && s.ref.Namespace == m.Namespace && s.ref.Name == m.Name
	case MatchAnnotations:
		annotations := fields.MapAt(s.body, "metadata", "annotations")
		return !slices.ContainsFunc(m.Keys, func(key string) bool { return !fields.Get(annotations, key).OK })
	case MatchNamespace:
		return s.ref.Namespace != "" && (len(m.Names) == 0 || slices.Contains(m.Names, s.ref.Namespace))
	case MatchCustomResource:
		return !kinds.IsBuiltIn(s.ref.Group)
	case MatchEmptyField:
		return emptyField(s.body, m.Path)
	default:
		return false
	}
}

// emptyField reports whether there is no value at the path, or null, or an empty map or list. With
// {allIndexes: true} this must be so in every element of the list. If the path doesn't fit the
// value on the way, the field isn't empty.
func emptyField(v any, path RulePath) bool {
	if v == nil {
		return true
	}
	if len(path) == 0 {
		return emptyCollection(v)
	}
	part := path[0]
	rest := path[1:]
	list, isList := v.([]any)
	m, isMap := v.(map[string]any)
	switch {
	case part.IsKey() && isMap:
		return emptyField(m[part.Key], rest)
	case part.Index != nil && isList:
		return emptyField(fields.Index(list, *part.Index).V, rest)
	case part.All && isList:
		return !slices.ContainsFunc(list, func(item any) bool { return !emptyField(item, rest) })
	default:
		return false
	}
}

func emptyCollection(v any) bool {
	switch t := v.(type) {
	case map[string]any:
		return len(t) == 0
	case []any:
		return len(t) == 0
	default:
		return false
	}
}
