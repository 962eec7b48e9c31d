package cluster

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

// ListServed returns a sorted list of the group versions and kinds that the cluster serves,
// such as "apps/v1" and "apps/v1/Deployment". As in Helm, it has the kinds of subresources too,
// such as "apps/v1/Scale". missing lists groups that can't be read.
// The function needs the discovery of all versions, which is usually cached on disk.
func (c *Client) ListServed(ctx context.Context) (served, missing []string, err error) {
	c.discovery.mu.Lock()
	defer c.discovery.mu.Unlock()
	if _, err := c.group(ctx, ""); err != nil { // reads all groups
		return nil, nil, err
	}
	for _, g := range c.discovery.groups {
		if len(g.Versions) == 0 {
			missing = append(missing, g.Name)
		}
		for _, v := range g.Versions {
			gv := schema.GroupVersion{Group: g.Name, Version: v.Version}
			list, err := c.resources(ctx, gv)
			if err != nil && ctx.Err() != nil {
				return nil, nil, err
			}
			if err != nil {
				missing = append(missing, gv.String())
				continue
			}
			served = append(served, gv.String())
			for _, r := range list.APIResources {
				served = append(served, gv.String()+"/"+r.Kind)
			}
		}
	}
	slices.Sort(served)
	slices.Sort(missing)
	return slices.Compact(served), missing, nil
}

// ForgetCachedKinds is like ForgetKinds, unless this run has downloaded all kinds itself.
func (c *Client) ForgetCachedKinds(ctx context.Context) {
	if c.loadGroups(ctx) {
		_, _, err := c.ListServed(ctx) // the disk may still have the kinds of a group
		if err == nil && c.loadGroups(ctx) {
			return
		}
	}
	c.ForgetKinds(ctx)
}

// SkipCachedKinds makes the first discovery ignore the cache on disk. ForgetCachedKinds then needs no second one.
func (c *Client) SkipCachedKinds(ctx context.Context) {
	c.discovery.mu.Lock()
	defer c.discovery.mu.Unlock()
	if c.discovery.groups == nil {
		c.discovery.client.InvalidateWithContext(ctx)
	}
}
