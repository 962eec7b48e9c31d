package cluster

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/klog/v2"
)

// Mapping describes how the cluster serves a kind.
type Mapping struct {
	GVR        schema.GroupVersionResource
	GVK        schema.GroupVersionKind
	Namespaced bool
	// Verbs, Subresources and Names are shared between callers and must not be changed.
	//
	// Verbs are the operations that the server allows on the resource: get, list,
	// watch, create, update, patch, delete, deletecollection.
	Verbs sets.Set[string]
	// Subresources are the names of the subresources, such as status and scale.
	Subresources sets.Set[string]
	// Names are the names that kubectl accepts for the resource: its plural, its
	// singular and its short names.
	Names []string
}

// Can reports whether the server allows a verb on the resource.
func (m Mapping) Can(verb string) bool { return m.Verbs.Has(verb) }

// SupportsOnlyPut reports whether the resource supports update but not patch. Some extension
// servers have such resources. Server-side apply doesn't work for them, because it is a
// patch.
func (m Mapping) SupportsOnlyPut() bool { return m.Can("update") && !m.Can("patch") }

// HasStatus reports whether the resource has a status subresource.
func (m Mapping) HasStatus() bool { return m.Subresources.Has("status") }

// namespaceMapping is a constant, because every cluster serves namespaces.
var namespaceMapping = Mapping{
	GVR: schema.GroupVersionResource{Version: "v1", Resource: "namespaces"},
	GVK: schema.GroupVersionKind{Version: "v1", Kind: "Namespace"},
}

// discoveryCache caches what this run has learned about the kinds that the cluster serves.
// It reads kubectl's discovery cache on disk.
type discoveryCache struct {
	client discovery.CachedDiscoveryInterfaceWithContext
	// downloading is closed when the client begins a download because it has no cache.
	downloading <-chan struct{}

	mu        sync.Mutex
	groups    map[string]metav1.APIGroup
	resources map[schema.GroupVersion]*metav1.APIResourceList
	// found maps a kind and the requested version, which may be empty, to the result.
	found map[schema.GroupVersionKind]Mapping
	// refreshes is the number of times that a miss may still download discovery.
	refreshes int
	// refused has the kinds whose 404 has already caused a download.
	refused sets.Set[schema.GroupKind]
	// mayLackKinds is set by InvalidateDiscovery.
	mayLackKinds bool
}

// isCurrent reports whether this run has downloaded all that it knows about the kinds.
func (k *discoveryCache) isCurrent(ctx context.Context) bool {
	return !k.mayLackKinds && k.client.FreshWithContext(ctx)
}

func newDiscoveryCache(client discovery.CachedDiscoveryInterfaceWithContext) *discoveryCache {
	return &discoveryCache{
		client:    client,
		refreshes: 1,
		refused:   sets.New[schema.GroupKind](),
		resources: map[schema.GroupVersion]*metav1.APIResourceList{},
		found:     map[schema.GroupVersionKind]Mapping{},
	}
}

// Mapping returns how a kind is served. If version is empty, it uses the server's
// preferred version that has the kind. It returns an *ErrNoKind if the kind isn't
// served, an *ErrUnavailable if its group can't be reached, and otherwise the error of
// the discovery request.
func (c *Client) Mapping(ctx context.Context, gk schema.GroupKind, version string) (Mapping, error) {
	c.discovery.mu.Lock()
	defer c.discovery.mu.Unlock()
	if m, ok := c.discovery.found[gk.WithVersion(version)]; ok {
		return m, nil
	}
	for {
		m, err := c.lookUp(ctx, gk, version)
		if err == nil {
			c.discovery.found[gk.WithVersion(version)] = m
			return m, nil
		}
		var miss *ErrNoKind
		var broken *ErrUnavailable
		if !errors.As(err, &miss) && !errors.As(err, &broken) {
			return Mapping{}, err
		}
		// The cache may be hours old, and the kind may be new.
		if !c.discovery.refresh(ctx) {
			return Mapping{}, err
		}
	}
}

// OptionalMapping does the same as Mapping for a built-in kind that many servers lack. It downloads
// discovery again only if the server's current schemas have the kind, or can't be read.
func (c *Client) OptionalMapping(ctx context.Context, gk schema.GroupKind) (Mapping, error) {
	c.discovery.mu.Lock()
	m, err := c.lookUp(ctx, gk, "")
	isCurrent := c.discovery.isCurrent(ctx)
	c.discovery.mu.Unlock()
	if !isMiss(err) || isCurrent {
		return m, err
	}
	published, schemaErr := c.hasSchema(ctx, gk)
	if schemaErr == nil && !published {
		return Mapping{}, err
	}
	return c.Mapping(ctx, gk, "")
}

// InvalidateDiscovery must be called when new kinds may exist, for example after
// applying CRDs. Known kinds stay in the cache. The next miss downloads discovery
// again, and schemas are looked up again.
func (c *Client) InvalidateDiscovery() {
	c.discovery.mu.Lock()
	c.discovery.refreshes = 1
	c.discovery.mayLackKinds = true
	c.discovery.mu.Unlock()
	c.schemas.invalidate()
}

// ForgetKinds clears all discovery data. Long-running programs call it, because kinds
// are added and removed over time.
func (c *Client) ForgetKinds(ctx context.Context) {
	c.InvalidateDiscovery()
	c.discovery.mu.Lock()
	c.discovery.refresh(ctx)
	c.discovery.mu.Unlock()
	c.InvalidateDiscovery() // allows the next miss to download discovery
}

// forget clears the discovery data after the server has refused a known kind. Its definition may
// have been deleted since the last download, so each kind may cause one more.
func (k *discoveryCache) forget(ctx context.Context, gk schema.GroupKind) {
	if k == nil {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	_, isListed := k.groups[gk.Group]
	if isListed && !k.refused.Has(gk) {
		k.refused.Insert(gk)
		k.refreshes = 1
	}
	k.refresh(ctx)
}

// refresh clears the discovery data, if refreshes allows it.
func (k *discoveryCache) refresh(ctx context.Context) bool {
	if k.refreshes == 0 {
		return false
	}
	k.refreshes--
	k.client.InvalidateWithContext(ctx)
	k.groups = nil
	clear(k.resources)
	clear(k.found)
	return true
}

// lookUp searches the cache without refreshing it.
func (c *Client) lookUp(ctx context.Context, gk schema.GroupKind, version string) (Mapping, error) {
	group, err := c.group(ctx, gk.Group)
	if err != nil {
		return Mapping{}, err
	}
	if version != "" {
		m, err := c.lookUpVersion(ctx, gk.WithVersion(version), group)
		if err == nil || !isMiss(err) {
			return m, err
		}
		served, _, _ := c.firstServed(ctx, gk, group)
		return Mapping{}, &ErrNoKind{
			GroupKind: gk,
			Version:   version,
			Served:    served,
			Spelling:  c.discovery.findOtherSpelling(gk.WithVersion(version)),
		}
	}
	_, m, err := c.firstServed(ctx, gk, group)
	return m, err
}

// findOtherSpelling returns a known kind that differs only in its letter case, or "".
func (k *discoveryCache) findOtherSpelling(gvk schema.GroupVersionKind) string {
	list := k.resources[gvk.GroupVersion()]
	if list != nil {
		for _, r := range list.APIResources {
			if r.Kind != gvk.Kind && strings.EqualFold(r.Kind, gvk.Kind) {
				return r.Kind
			}
		}
	}
	return ""
}

// firstServed returns all versions that have the kind, and the mapping for the first
// one. An error for one version is only returned if no other version has the kind.
func (c *Client) firstServed(
	ctx context.Context, gk schema.GroupKind, group metav1.APIGroup,
) ([]string, Mapping, error) {
	var served []string
	var first Mapping
	var discoveryErr error
	for _, v := range group.Versions {
		m, err := c.lookUpVersion(ctx, gk.WithVersion(v.Version), group)
		if err != nil {
			if discoveryErr == nil && !isMiss(err) {
				discoveryErr = err
			}
			continue
		}
		if len(served) == 0 {
			first = m
		}
		served = append(served, v.Version)
	}
	switch {
	case len(served) > 0:
		return served, first, nil
	case discoveryErr != nil:
		return nil, Mapping{}, discoveryErr
	case group.Name == gk.Group && group.Name != "" && len(group.Versions) == 0:
		// Aggregated discovery lists the group of a broken APIService without versions.
		return nil, Mapping{}, &ErrUnavailable{GroupVersion: schema.GroupVersion{Group: gk.Group}}
	}
	return nil, Mapping{}, &ErrNoKind{GroupKind: gk}
}

func isMiss(err error) bool {
	var miss *ErrNoKind
	return errors.As(err, &miss)
}

// lookUpVersion searches one group version for a kind.
func (c *Client) lookUpVersion(
	ctx context.Context, gvk schema.GroupVersionKind, group metav1.APIGroup,
) (Mapping, error) {
	if !c.discovery.shouldRequest(gvk.GroupVersion(), group) {
		return Mapping{}, &ErrNoKind{GroupKind: gvk.GroupKind(), Version: gvk.Version}
	}
	list, err := c.resources(ctx, gvk.GroupVersion())
	if err != nil {
		return Mapping{}, err
	}
	if m, ok := findKind(list, gvk); ok {
		return m, nil
	}
	return Mapping{}, &ErrNoKind{GroupKind: gvk.GroupKind(), Version: gvk.Version}
}

// shouldRequest reports whether to request the resources of a group version. Aggregated
// discovery leaves out broken versions, but a request for their resources returns the
// reason. An unlisted version is therefore requested too, but only if discovery was
// just downloaded.
func (k *discoveryCache) shouldRequest(gv schema.GroupVersion, group metav1.APIGroup) bool {
	listed := slices.ContainsFunc(group.Versions, func(v metav1.GroupVersionForDiscovery) bool {
		return v.Version == gv.Version
	})
	return listed || (group.Name == gv.Group && k.refreshes == 0)
}

// group returns an API group by name, or a zero APIGroup if it isn't served.
func (c *Client) group(ctx context.Context, name string) (metav1.APIGroup, error) {
	k := c.discovery
	if k.groups == nil {
		list, err := c.fetchGroups(ctx)
		if err != nil {
			return metav1.APIGroup{}, err
		}
		k.groups = make(map[string]metav1.APIGroup, len(list.Groups))
		for _, g := range list.Groups {
			sortPreferred(&g)
			k.groups[g.Name] = g
		}
	}
	return k.groups[name], nil
}

// sortPreferred moves the server's preferred version to the front.
func sortPreferred(g *metav1.APIGroup) {
	slices.SortStableFunc(g.Versions, func(a, b metav1.GroupVersionForDiscovery) int {
		switch g.PreferredVersion.Version {
		case a.Version:
			return -1
		case b.Version:
			return 1
		}
		return 0
	})
}

// discover sends a request of the discovery client, which has its own transport. Each attempt holds
// a slot of the limiter, as other requests do.
func (c *Client) discover(ctx context.Context, attempt func(ctx context.Context) error) error {
	return c.retry(ctx, verbDiscover, func(ctx context.Context) error {
		if c.limited {
			if c.limiter.Acquire(ctx) != nil {
				return context.Cause(ctx)
			}
			defer c.limiter.Release()
		}
		if err := c.login.check(ctx); err != nil {
			return err
		}
		return attempt(ctx)
	})
}

func (c *Client) fetchGroups(ctx context.Context) (list *metav1.APIGroupList, err error) {
	err = c.discover(ctx, func(ctx context.Context) error {
		list, err = c.discovery.client.ServerGroupsWithContext(silent(ctx))
		return err
	})
	if err != nil {
		return nil, &Error{Verb: "discover", GroupKind: schema.GroupKind{Kind: "the API groups"}, Err: err}
	}
	return list, nil
}

// resources returns the resources of a group version. The list is empty if the group
// version doesn't exist. If the group can't be reached, the error is an
// *ErrUnavailable.
func (c *Client) resources(ctx context.Context, gv schema.GroupVersion) (*metav1.APIResourceList, error) {
	k := c.discovery
	if list, ok := k.resources[gv]; ok {
		return list, nil
	}
	var list *metav1.APIResourceList
	err := c.discover(ctx, func(ctx context.Context) error {
		var err error
		list, err = k.client.ServerResourcesForGroupVersionWithContext(silent(ctx), gv.String())
		return err
	})
	switch {
	case err == nil && list != nil:
		k.resources[gv] = list
		return list, nil
	case err == nil, errors.Is(err, memory.ErrCacheNotFound), isNotServed(err):
		k.resources[gv] = &metav1.APIResourceList{}
		return k.resources[gv], nil
	case isConnection(err), ctx.Err() != nil:
		return nil, &Error{Verb: "discover", GroupKind: schema.GroupKind{Kind: gv.String()}, Err: err}
	default:
		return nil, &ErrUnavailable{GroupVersion: gv, Reason: explainUnavailable(err)}
	}
}

// silent disables the log of the discovery client, because it also returns the error.
func silent(ctx context.Context) context.Context {
	return klog.NewContext(ctx, klog.Logger{})
}

// explainUnavailable explains why a group version can't be read.
func explainUnavailable(err error) string {
	var stale discovery.StaleGroupVersionError
	if errors.As(err, &stale) {
		return "the Service of its APIService does not respond"
	}
	return err.Error()
}

// findKind searches the resources of a group version for a kind. It ignores
// subresources, which may have their own kind, such as Scale.
func findKind(list *metav1.APIResourceList, gvk schema.GroupVersionKind) (Mapping, bool) {
	for _, r := range list.APIResources {
		if r.Kind != gvk.Kind || strings.Contains(r.Name, "/") {
			continue
		}
		return Mapping{
			GVR:          gvk.GroupVersion().WithResource(r.Name),
			GVK:          gvk,
			Namespaced:   r.Namespaced,
			Verbs:        sets.New(r.Verbs...),
			Subresources: subresources(list, r.Name),
			Names:        slices.Concat([]string{r.Name, r.SingularName}, r.ShortNames),
		}, true
	}
	return Mapping{}, false
}

func subresources(list *metav1.APIResourceList, resource string) sets.Set[string] {
	found := sets.New[string]()
	for _, r := range list.APIResources {
		if sub, ok := strings.CutPrefix(r.Name, resource+"/"); ok {
			found.Insert(sub)
		}
	}
	return found
}
