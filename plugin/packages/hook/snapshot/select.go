package snapshot

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
)

// Selects reports whether a binding selects an object by name, namespace, labels and fields.
// The caller checks the kind. If the binding selects namespaces by labels, the caller checks
// the namespace too.
func Selects(k *binding.Kubernetes, body map[string]any) bool {
	name := fieldText(body, "metadata.name")
	namespace := fieldText(body, "metadata.namespace")
	if len(k.Names) > 0 && !slices.Contains(k.Names, name) {
		return false
	}
	if len(k.Namespaces) > 0 && k.NamespaceLabels == nil && !slices.Contains(k.Namespaces, namespace) {
		return false
	}
	if k.Labels != nil && !k.Labels.Matches(labelsOf(body)) {
		return false
	}
	return !slices.ContainsFunc(k.Fields, func(f binding.FieldRequirement) bool {
		return !matchesField(f, body)
	})
}

func matchesField(f binding.FieldRequirement, body map[string]any) bool {
	return (fieldText(body, f.Field) == f.Value) == f.Equal
}

// fieldText returns the text of a scalar at a dotted path. A missing field counts as "", as in
// API servers.
func fieldText(body map[string]any, path string) string {
	var value any = body
	for key := range strings.SplitSeq(path, ".") {
		mapping, _ := value.(map[string]any)
		value = mapping[key]
	}
	switch v := value.(type) {
	case string:
		return v
	case bool:
		return strconv.FormatBool(v)
	case int64:
		return strconv.FormatInt(v, 10)
	case json.Number:
		return v.String()
	}
	return ""
}

func labelsOf(body map[string]any) labels.Set {
	metadata, _ := body["metadata"].(map[string]any)
	all, _ := metadata["labels"].(map[string]any)
	set := labels.Set{}
	for key, value := range all {
		if text, ok := value.(string); ok {
			set[key] = text
		}
	}
	return set
}
