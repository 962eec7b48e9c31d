package release

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// otherKindsCounter counts the lists of kinds that an upgrade of one Service doesn't need.
type otherKindsCounter struct {
	Cluster
	lists atomic.Int32
}

func (c *otherKindsCounter) count(m cluster.Mapping) {
	if m.GVK.Kind != "Service" && m.GVK.Kind != "Secret" {
		c.lists.Add(1)
	}
}

func (c *otherKindsCounter) List(ctx context.Context, m cluster.Mapping, o cluster.ListOptions) ([]*unstructured.Unstructured, error) {
	c.count(m)
	return c.Cluster.List(ctx, m, o)
}

func (c *otherKindsCounter) Collect(ctx context.Context, m cluster.Mapping, o cluster.ListOptions) (cluster.Collection, error) {
	c.count(m)
	return c.Cluster.Collect(ctx, m, o)
}

func TestOnlyDevSendsRequestsForEffects(t *testing.T) {
	const service = "{apiVersion: v1, kind: Service, metadata: {name: d8a-shop-web}, spec: {selector: {app: web}, ports: [{port: 80}]}}"
	w := newTestbed(t)
	w.upgrade(service)
	counter := &otherKindsCounter{Cluster: w.client}
	w.service.Cluster = counter
	movePort := func(port string) {
		request := w.request(strings.Replace(service, "80", port, 1))
		var planned *plan.Review
		request.Begun = func(_ int, _ time.Time, p *plan.Review) { planned = p }
		_, err := w.service.Upgrade(t.Context(), request)
		require.NoError(t, err)
		require.Len(t, planned.Objects, 1)
	}
	movePort("81")
	assert.Zero(t, counter.lists.Load())
	w.service.IsDev = true
	movePort("82")
	assert.NotZero(t, counter.lists.Load())
}
