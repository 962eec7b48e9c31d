package state

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// laggingClient answers the first read of a Secret with an earlier version.
type laggingClient struct {
	Client
	earlier *unstructured.Unstructured
}

func (c *laggingClient) Get(ctx context.Context, m cluster.Mapping, namespace, name string) (*unstructured.Unstructured, error) {
	if m.GVK != secrets().GVK || c.earlier == nil {
		return c.Client.Get(ctx, m, namespace, name)
	}
	earlier := c.earlier
	c.earlier = nil
	return earlier, nil
}

func TestBodiesThatAreOlderThanTheirRecordAreNoticed(t *testing.T) {
	for name, test := range map[string]struct {
		hash            string
		isOnlyAtLocking bool
	}{
		"another content": {hash: hashB},
		"only a detail":   {hash: hashA, isOnlyAtLocking: true},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFakeCluster(t).withNamespace()
			session := begin(t, newStore(f), "m")
			e := entry(t, "m//v1/ConfigMap/shop/a", hashA)
			session.Applied(e)
			require.NoError(t, session.Save(t.Context(), true, Metadata{}))
			lagging := &Store{Client: &laggingClient{Client: f, earlier: f.get("Secret", BodiesName("m"))}}
			e.ContentHash = test.hash
			e.Awaited = true
			session.Applied(e)
			require.NoError(t, session.Save(t.Context(), true, Metadata{}))
			require.NoError(t, session.End(t.Context()))

			planned, err := lagging.Read(t.Context(), Address{Manifest: "m"})
			require.NoError(t, err)
			assert.True(t, planned.Entries[0].HasBody())
			assert.Equal(t, test.isOnlyAtLocking, begin(t, newStore(f), "m").Record().HasChangedSince(planned))
		})
	}
}
