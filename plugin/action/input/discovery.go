package input

import (
	"context"
	"strings"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// chartCluster provides facts about the cluster to charts. It reads the served APIs when the first
// chart needs them, and only once. It doesn't use kubectl's cache for them: a chart leaves out
// objects of kinds that aren't served, and apply --prune deletes these objects.
type chartCluster struct {
	client *cluster.Client
	loader *Loader

	once         sync.Once
	capabilities chart.Capabilities
	err          error
}

// Capabilities implements builder.Cluster.
func (c *chartCluster) Capabilities(ctx context.Context) (chart.Capabilities, error) {
	c.once.Do(func() { c.capabilities, c.err = c.readCapabilities(ctx) })
	return c.capabilities, c.err
}

func (c *chartCluster) readCapabilities(ctx context.Context) (chart.Capabilities, error) {
	version, err := c.client.KnownServerVersion(ctx)
	if err != nil {
		return chart.Capabilities{}, err
	}
	c.client.ForgetCachedKinds(ctx)
	served, missing, err := c.client.ListServed(ctx)
	if err != nil {
		return chart.Capabilities{}, err
	}
	if len(missing) > 0 {
		c.loader.report(plan.Caution(plan.TypeInput,
			"API discovery failed for %s, which charts treat as not served", strings.Join(missing, ", ")))
	}
	return chart.Capabilities{
		KubeVersion: version.GitVersion,
		Major:       version.Major,
		Minor:       version.Minor,
		APIVersions: served,
		Unread:      missing,
	}, nil
}

// Lookup implements builder.Cluster.
func (c *chartCluster) Lookup(ctx context.Context, apiVersion, kind, namespace, name string) (map[string]any, error) {
	return c.client.Lookup(ctx, apiVersion, kind, namespace, name)
}
