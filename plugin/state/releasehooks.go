package state

import (
	"encoding/json"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// ReleaseHooks names the hooks that run when the release of a chart is deleted. The hooks
// themselves aren't recorded, since they can contain secret values.
type ReleaseHooks struct {
	Release   string `json:"release"`
	Namespace string `json:"namespace,omitempty"`
	// Hooks are texts for messages: event and object.
	Hooks []string `json:"hooks"`
}

// sameRelease reports whether both are about the same release.
func sameRelease(a, b ReleaseHooks) bool {
	return a.Release == b.Release && a.Namespace == b.Namespace
}

// Missing returns the elements of list whose release isn't in known.
func Missing(list, known []ReleaseHooks) []ReleaseHooks {
	var out []ReleaseHooks
	for _, r := range list {
		if !slices.ContainsFunc(known, func(k ReleaseHooks) bool { return sameRelease(r, k) }) {
			out = append(out, r)
		}
	}
	return out
}

// deleteHooks reads the annotation. A damaged one counts as missing.
func deleteHooks(u *unstructured.Unstructured) []ReleaseHooks {
	var out []ReleaseHooks
	if err := json.Unmarshal([]byte(u.GetAnnotations()[AnnotationDeleteHooks]), &out); err != nil {
		return nil
	}
	return out
}

// encodeDeleteHooks returns the value of the annotation; empty without hooks.
func encodeDeleteHooks(hooks []ReleaseHooks) string {
	if len(hooks) == 0 {
		return ""
	}
	text, _ := json.Marshal(hooks) // strings always encode
	return string(text)
}

// EqualHooks compares two lists. An empty list equals nil.
func EqualHooks(a, b []ReleaseHooks) bool {
	return slices.EqualFunc(a, b, func(x, y ReleaseHooks) bool {
		return sameRelease(x, y) && slices.Equal(x.Hooks, y.Hooks)
	})
}
