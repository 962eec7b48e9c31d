package links

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// ListMentions returns the Secrets and ConfigMaps that a custom resource seems to name. It needs no row for the
// kind, since operators name their fields alike. A target without a namespace may be in any.
func ListMentions(source object.Ref, body map[string]any) []object.Ref {
	found := sets.New[object.Ref]()
	var visit func(parentKey, key string, parent map[string]any, value any)
	visit = func(parentKey, key string, parent map[string]any, value any) {
		switch value := value.(type) {
		case map[string]any:
			for inner, item := range value {
				visit(key, strings.ToLower(inner), value, item)
			}
		case []any:
			for _, item := range value {
				visit(parentKey, key, parent, item)
			}
		case string:
			for _, kind := range guessKinds(parentKey, key, parent) {
				namespace := cmp.Or(fields.TextAt(parent, "namespace"), fields.TextAt(parent, "secretNamespace"), source.Namespace)
				found.Insert(object.Ref{Kind: kind, Namespace: namespace, Name: value})
			}
		}
	}
	for key, value := range body {
		if key != "metadata" && key != "status" {
			visit("", strings.ToLower(key), nil, value)
		}
	}
	return slices.SortedFunc(maps.Keys(found), object.CompareRefs)
}

// referenceKey matches keys in lower case, such as secretName, existingSecret, configMaps and tokenSecretKeyRef.
var referenceKey = regexp.MustCompile(`(secret|configmap)(name|(key|target)?(ref|reference|selector))?s?$`)

// guessKinds returns the kinds whose name a string field may hold.
func guessKinds(parentKey, key string, parent map[string]any) []string {
	both := []string{"Secret", "ConfigMap"}
	only := func(kind string) []string {
		return slices.DeleteFunc(both, func(other string) bool { return !strings.EqualFold(kind, other) })
	}
	isName := key == "name"
	kind := fields.TextAt(parent, "kind")
	if isName && kind != "" {
		return only(kind)
	}
	if isName {
		key = parentKey
	}
	match := referenceKey.FindStringSubmatch(key)
	if match != nil {
		return only(match[1])
	}
	if isName && parent["key"] != nil { // the shape of a secretKeyRef
		return both
	}
	return nil
}
