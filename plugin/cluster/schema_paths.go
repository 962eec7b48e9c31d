package cluster

import (
	"context"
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

// dryRunKinds lists the kinds whose update supports the parameter dryRun on all of
// their paths.
func dryRunKinds(paths map[string]pathItem) []groupVersionKind {
	takes := map[groupVersionKind]bool{}
	for _, item := range paths {
		if item.Put == nil || item.Put.Kind.Kind == "" {
			continue
		}
		named := slices.ContainsFunc(append(item.Parameters, item.Put.Parameters...), func(p parameter) bool { return p.Name == "dryRun" })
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

// Rehearses reports whether the server documents a dry-run for updates of a kind. A
// server that ignores the parameter would perform the update, so callers must not send
// a dry-run to other kinds. Rehearses needs the same requests as [Client.Schema].
func (c *Client) Rehearses(ctx context.Context, gvk schema.GroupVersionKind) (bool, error) {
	c.schemas.mu.Lock()
	defer c.schemas.mu.Unlock()
	doc, err := c.document(ctx, gvk.GroupVersion())
	if err != nil || doc == nil {
		return false, err
	}
	return slices.Contains(doc.rehearsed, groupVersionKind(gvk)), nil
}
