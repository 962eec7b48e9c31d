package cluster

import (
	"context"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// NamespacedKinds returns every namespaced kind that can be listed and deleted, in the
// server's preferred version. It leaves out Events and Endpoints, because they only
// describe other objects. complete is false if a group can't be read. The function
// needs the discovery of all groups, which is usually cached on disk.
func (c *Client) NamespacedKinds(ctx context.Context) (kinds []Mapping, complete bool, err error) {
	all, complete, err := c.Kinds(ctx)
	return slices.DeleteFunc(all, func(m Mapping) bool { return !m.Namespaced }), complete, err
}

// Kinds does the same as NamespacedKinds, but includes cluster-scoped kinds.
func (c *Client) Kinds(ctx context.Context) (kinds []Mapping, complete bool, err error) {
	c.discovery.mu.Lock()
	defer c.discovery.mu.Unlock()
	if _, err := c.group(ctx, ""); err != nil { // reads all groups
		return nil, false, err
	}
	complete = true
	for _, g := range c.discovery.groups {
		if len(g.Versions) == 0 {
			complete = false
			continue
		}
		gv := schema.GroupVersion{Group: g.Name, Version: g.Versions[0].Version}
		list, err := c.resources(ctx, gv)
		if err != nil {
			complete = false
			continue
		}
		for _, r := range list.APIResources {
			if m, ok := findKind(list, gv.WithKind(r.Kind)); ok && isListable(r) {
				kinds = append(kinds, m)
			}
		}
	}
	slices.SortFunc(kinds, func(a, b Mapping) int { return strings.Compare(a.GVR.String(), b.GVR.String()) })
	return kinds, complete, nil
}

func isListable(r metav1.APIResource) bool {
	return !strings.Contains(r.Name, "/") && r.Kind != "Event" && r.Kind != "Endpoints" &&
		slices.Contains(r.Verbs, "list") && slices.Contains(r.Verbs, "delete")
}
