package openapi

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// pathItem holds the parts of an OpenAPI v3 path that show whether an update supports a
// dry-run. Subresources have their own paths, whose kind may be different or the same.
type pathItem struct {
	Put *struct {
		Kind       groupVersionKind `json:"x-kubernetes-group-version-kind"`
		Parameters []parameter      `json:"parameters"`
	} `json:"put"`
	Parameters []parameter `json:"parameters"`
}

type parameter struct {
	Name string `json:"name"`
}

// findDryRunKinds lists the kinds whose update supports the parameter dryRun on all of
// their paths.
func findDryRunKinds(paths map[string]pathItem) []groupVersionKind {
	takes := map[groupVersionKind]bool{}
	for _, item := range paths {
		if item.Put == nil || item.Put.Kind.Kind == "" {
			continue
		}
		named := slices.ContainsFunc(append(item.Parameters, item.Put.Parameters...), func(p parameter) bool {
			return p.Name == "dryRun"
		})
		before, seen := takes[item.Put.Kind]
		takes[item.Put.Kind] = named && (before || !seen)
	}
	var out []groupVersionKind
	for kind, all := range takes {
		if all {
			out = append(out, kind)
		}
	}
	slices.SortFunc(out, func(a, b groupVersionKind) int {
		return slices.Compare([]string{a.Group, a.Version, a.Kind}, []string{b.Group, b.Version, b.Kind})
	})
	return out
}

// SupportsDryRun reports whether the document has a dry-run for updates of a kind.
func (d *Document) SupportsDryRun(gvk schema.GroupVersionKind) bool {
	return slices.Contains(d.dryRunKinds, groupVersionKind(gvk))
}
