package cluster

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
)

// NamespacedKinds returns every namespaced kind that can be listed and deleted, once, in the
// most preferred version that has it. It leaves out Events and Endpoints, because they only
// describe other objects. complete is false if a group can't be read. The function
// needs the discovery of all groups, which is usually cached on disk.
func (c *Client) NamespacedKinds(ctx context.Context) (kinds []Mapping, complete bool, err error) {
	all, complete, err := c.Kinds(ctx)
	return slices.DeleteFunc(all, func(m Mapping) bool { return !m.Namespaced }), complete, err
}

// RefreshNamespacedKinds does the same as NamespacedKinds without the cache on disk, which may lack a new kind.
// It returns the error of each group that can't be read.
func (c *Client) RefreshNamespacedKinds(ctx context.Context) (kinds []Mapping, unread []error) {
	c.ForgetKinds(ctx)
	all, unread, err := c.readKinds(ctx, nil)
	if err != nil {
		return nil, []error{err}
	}
	return slices.DeleteFunc(all, func(m Mapping) bool { return !m.Namespaced }), unread
}

// Kinds does the same as NamespacedKinds, but includes cluster-scoped kinds.
func (c *Client) Kinds(ctx context.Context) (kinds []Mapping, complete bool, err error) {
	kinds, unread, err := c.readKinds(ctx, nil)
	return kinds, err == nil && !slices.ContainsFunc(unread, IsFailedRead), err
}

// RefreshKindsInGroups returns the kinds of some API groups, without the cache on disk.
func (c *Client) RefreshKindsInGroups(ctx context.Context, groups sets.Set[string]) ([]Mapping, error) {
	c.ForgetKinds(ctx)
	kinds, unread, err := c.readKinds(ctx, groups)
	return kinds, errors.Join(append(unread, err)...)
}

// readKinds reads all groups if only is nil.
func (c *Client) readKinds(ctx context.Context, only sets.Set[string]) (kinds []Mapping, unread []error, err error) {
	c.discovery.mu.Lock()
	defer c.discovery.mu.Unlock()
	if _, err := c.group(ctx, ""); err != nil { // reads all groups
		return nil, nil, err
	}
	seen := sets.New[schema.GroupKind]()
	for _, name := range slices.Sorted(maps.Keys(c.discovery.groups)) {
		if only != nil && !only.Has(name) {
			continue
		}
		versions := c.discovery.groups[name].Versions
		if len(versions) == 0 {
			unread = append(unread, &ErrUnavailable{GroupVersion: schema.GroupVersion{Group: name}})
		}
		for _, v := range versions {
			gv := schema.GroupVersion{Group: name, Version: v.Version}
			list, err := c.resources(ctx, gv)
			if err != nil {
				unread = append(unread, err)
				continue
			}
			for _, r := range list.APIResources {
				m, ok := findKind(list, gv.WithKind(r.Kind))
				if ok && isListable(r) && !seen.Has(m.GVK.GroupKind()) {
					seen.Insert(m.GVK.GroupKind())
					kinds = append(kinds, m)
				}
			}
		}
	}
	slices.SortFunc(kinds, func(a, b Mapping) int { return strings.Compare(a.GVR.String(), b.GVR.String()) })
	return kinds, unread, nil
}

func isListable(r metav1.APIResource) bool {
	return !strings.Contains(r.Name, "/") && r.Kind != "Event" && r.Kind != "Endpoints" &&
		slices.Contains(r.Verbs, "list") && slices.Contains(r.Verbs, "delete")
}
