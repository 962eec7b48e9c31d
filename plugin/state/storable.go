package state

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// hashedValue is the prefix of the text that mask.Hasher.Keyed substitutes for a value.
const hashedValue = "hmac:"

// IsStorable reports whether a body contains no secret value and so may be recorded. Values at the
// hidden paths are secret too. Callers hash secret values first, so this is a second check. In
// doubt the body isn't recorded, which only makes the next diff less precise.
func IsStorable(body map[string]any, hidden []object.Path) bool {
	masked := mask.HideDeclared(body, mask.HidePaths(object.RefOf(body), hidden))
	if IsHiddenByAnnotation(body) || !hashedWhereMasked(body, masked) {
		return false
	}
	if !strings.EqualFold(object.RefOf(body).Kind, "Secret") {
		return true
	}
	for name, value := range body {
		switch name {
		case "apiVersion", "kind", "type", "immutable":
		case "metadata":
			if !plainMetadata(value) {
				return false
			}
		default:
			if !allHashed(value) {
				return false
			}
		}
	}
	return true
}

// IsHiddenByAnnotation reports whether an annotation declares values of the object as secret.
func IsHiddenByAnnotation(body map[string]any) bool {
	for name := range readAnnotations(body) {
		if isHidingAnnotation(name) {
			return true
		}
	}
	return false
}

func isHidingAnnotation(name string) bool {
	return name == "werf.io/sensitive" || name == "werf.io/sensitive-paths"
}

// CopyHidingAnnotations returns a body with the annotations that declare the values of another version as secret.
func CopyHidingAnnotations(body, from map[string]any) map[string]any {
	for name, value := range readAnnotations(from) {
		if isHidingAnnotation(name) {
			copied := unstructured.Unstructured{Object: object.Copy(body)}
			copied.SetAnnotations(labels.Merge(copied.GetAnnotations(), labels.Set{name: fmt.Sprint(value)}))
			body = copied.Object
		}
	}
	return body
}

// hashedWhereMasked reports whether a value differs from its masked form only in hashes. It finds
// secret values in kinds other than Secret, such as an earlier copy of the object in an annotation.
func hashedWhereMasked(value, masked any) bool {
	switch v := value.(type) {
	case map[string]any:
		m, ok := masked.(map[string]any)
		if !ok {
			return false
		}
		for key, item := range v {
			if !hashedWhereMasked(item, m[key]) {
				return false
			}
		}
		return true
	case []any:
		m, ok := masked.([]any)
		if !ok || len(m) != len(v) {
			return false
		}
		for i, item := range v {
			if !hashedWhereMasked(item, m[i]) {
				return false
			}
		}
		return true
	default:
		return object.Equal(value, masked) || allHashed(value)
	}
}

// allHashed reports whether a value, or every value of a map, is a hash.
func allHashed(value any) bool {
	switch v := value.(type) {
	case nil:
		return true
	case string:
		return isHash(strings.TrimPrefix(v, hashedValue)) && strings.HasPrefix(v, hashedValue)
	case map[string]any:
		for _, item := range v {
			_, nested := item.(map[string]any)
			if nested || !allHashed(item) {
				return false
			}
		}
		return true
	default:
		return false
	}
}

// plainMetadata reports whether the metadata of a Secret has no earlier copy of it.
func plainMetadata(value any) bool {
	meta, ok := value.(map[string]any)
	if !ok {
		return false
	}
	annotations, ok := meta["annotations"].(map[string]any)
	if !ok {
		return meta["annotations"] == nil
	}
	for name, text := range annotations {
		former := name == "kubectl.kubernetes.io/last-applied-configuration" ||
			name == "objectset.rio.cattle.io/applied" ||
			strings.HasPrefix(name, "kapp.k14s.io/original")
		if former && !allHashed(text) {
			return false
		}
	}
	return true
}

func readAnnotations(body map[string]any) map[string]any {
	meta, _ := body["metadata"].(map[string]any)
	annotations, _ := meta["annotations"].(map[string]any)
	return annotations
}
