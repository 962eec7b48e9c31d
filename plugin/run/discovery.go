package run

import (
	"context"
	"errors"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
)

// chartCluster provides facts about the cluster to charts. It reads the served APIs when the first
// chart needs them, and only once. It doesn't use kubectl's cache for them: a chart leaves out
// objects of kinds that aren't served, and apply --prune deletes these objects.
type chartCluster struct {
	client *cluster.Client
	host   *Host

	once         sync.Once
	capabilities chart.Capabilities
	err          error
}

// Capabilities implements build.Cluster.
func (c *chartCluster) Capabilities(ctx context.Context) (chart.Capabilities, error) {
	c.once.Do(func() { c.capabilities, c.err = c.readCapabilities(ctx) })
	return c.capabilities, c.err
}

func (c *chartCluster) readCapabilities(ctx context.Context) (chart.Capabilities, error) {
	version, err := c.client.ServerVersion(ctx)
	if err != nil {
		return chart.Capabilities{}, err
	}
	c.client.ForgetKinds(ctx)
	served, missing, err := c.client.ListServed(ctx)
	if err != nil {
		return chart.Capabilities{}, err
	}
	if len(missing) > 0 {
		c.host.Warn("API discovery failed for %s, which charts treat as not served", strings.Join(missing, ", "))
	}
	return chart.Capabilities{KubeVersion: version.GitVersion, APIVersions: served, Unread: missing}, nil
}

// Lookup implements build.Cluster.
func (c *chartCluster) Lookup(ctx context.Context, apiVersion, kind, namespace, name string) (map[string]any, error) {
	return c.client.Lookup(ctx, apiVersion, kind, namespace, name)
}

// scopes looks up whether kinds are namespaced.
type scopes struct {
	ctx    context.Context
	client *cluster.Client
	// failed is the first connection error. Later requests would only repeat it.
	failed error
}

// Namespaced implements build.Scoper. known is false for kinds that the cluster doesn't serve or
// can't look up. The plan decides whether that is an error.
func (s *scopes) Namespaced(gk schema.GroupKind, version string) (namespaced, known bool, err error) {
	if s.failed != nil {
		return false, false, s.failed
	}
	m, err := s.client.Mapping(s.ctx, gk, version)
	var none *cluster.ErrNoKind
	var away *cluster.ErrUnavailable
	switch {
	case errors.As(err, &none) && len(none.Served) > 0:
		m, err = s.client.Mapping(s.ctx, gk, none.Served[0])
		return m.Namespaced, err == nil, nil
	case errors.As(err, &none), errors.As(err, &away):
		return false, false, nil
	case err != nil:
		s.failed = err
		return false, false, err
	}
	return m.Namespaced, true, nil
}
