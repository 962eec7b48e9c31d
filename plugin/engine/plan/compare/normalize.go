package compare

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// The annotations in which kubectl's client-side apply and kapp keep the last-applied object.
const (
	KubectlLastApplied = "kubectl.kubernetes.io/last-applied-configuration"
	KappOriginal       = "kapp.k14s.io/original"
)

// Normalize prepares a body for comparison. It removes server-owned fields, history annotations and
// the ApplySet label, folds stringData into data, and puts base64 values on one line. A missing
// ApplySet label doesn't count as a difference. The next write restores it.
func Normalize(body map[string]any) map[string]any {
	body = WithoutMetadata(WithoutHistory(object.StripServerFields(body)), "labels", state.PartOfLabel)
	return object.Normalise(object.FoldStringData(body))
}

// NormalizeApplied is Normalize for a last-applied object that another tool stored.
func NormalizeApplied(body map[string]any) map[string]any {
	return object.DropNulls(Normalize(WithoutIgnoredStatus(body)), nil)
}

// LastApplied decodes the object in the annotation KubectlLastApplied or KappOriginal.
func LastApplied(live map[string]any, annotation string) (map[string]any, bool) {
	text := fields.TextAt(live, "metadata", "annotations", annotation)
	if text == "" {
		return nil, false
	}
	body, err := object.DecodeJSON([]byte(text))
	if err != nil {
		return nil, false
	}
	return NormalizeApplied(body), true
}

// HistoryAnnotations lists the annotations where other tools record their applies. They are never
// compared, shown or sent. The first apply removes them.
func HistoryAnnotations() []string {
	return []string{
		KubectlLastApplied,
		KappOriginal, "kapp.k14s.io/original-diff-md5", "kapp.k14s.io/original-diff",
		"kapp.k14s.io/original-diff-full", "kapp.k14s.io/identity",
	}
}

// WithoutHistory returns the body without the history annotations of other tools. They are never
// compared and may contain secrets.
func WithoutHistory(body map[string]any) map[string]any {
	return WithoutMetadata(body, "annotations", HistoryAnnotations()...)
}

// WithoutMetadata returns the body without some keys of its labels or
// annotations, and without the map if nothing is left of it.
func WithoutMetadata(body map[string]any, field string, keys ...string) map[string]any {
	meta, _ := body["metadata"].(map[string]any)
	have, _ := meta[field].(map[string]any)
	left := fields.Copy(have)
	for _, k := range keys {
		delete(left, k)
	}
	if len(left) == len(have) {
		return body
	}
	out := fields.Copy(body)
	meta = fields.Copy(meta)
	meta[field] = left
	if len(left) == 0 {
		delete(meta, field)
	}
	out["metadata"] = meta
	return out
}

// WithoutStatus returns a copy of the body without its status.
func WithoutStatus(body map[string]any) map[string]any {
	out := fields.Copy(body)
	delete(out, "status")
	return out
}

// WithoutIgnoredStatus returns a copy of a last-applied body without a status that was never
// applied. Otherwise that status would count as removed from the files.
func WithoutIgnoredStatus(body map[string]any) map[string]any {
	if body == nil {
		return nil
	}
	if WhyStatusIsIgnored(body) != "" {
		return WithoutStatus(body)
	}
	return fields.Copy(body)
}

// WhyStatusIsIgnored returns the reason why the status in a file isn't applied. It is empty if the
// status is applied or missing.
func WhyStatusIsIgnored(body map[string]any) string {
	status, ok := body["status"]
	switch {
	case !ok:
		return ""
	case isExported(body):
		return "it belongs to the object that the file was exported from"
	case kinds.IsDefinition(object.RefOf(body)):
		return "the API server writes it for CustomResourceDefinitions"
	case hasOnlyZeros(status):
		return "it has only empty values"
	}
	return ""
}

// isExported reports whether a file was made from a live object.
func isExported(body map[string]any) bool {
	meta, _ := body["metadata"].(map[string]any)
	for _, k := range []string{"uid", "resourceVersion", "managedFields"} {
		if _, ok := meta[k]; ok {
			return true
		}
	}
	return false
}

// hasOnlyZeros reports whether a value has only empty or zero leaves.
func hasOnlyZeros(v any) bool {
	switch t := v.(type) {
	case nil:
		return true
	case string:
		return t == ""
	case bool:
		return !t
	case map[string]any:
		for _, sub := range t {
			if !hasOnlyZeros(sub) {
				return false
			}
		}
		return true
	case []any:
		return len(t) == 0
	default:
		return object.Equal(v, int64(0))
	}
}
