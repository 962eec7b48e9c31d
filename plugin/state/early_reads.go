package state

import (
	"context"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// earlyClient answers the first Get of some Secrets from requests that have already started. Only the holder
// of a lock may use it. Without the lock, the bodies could be older than the ConfigMaps.
type earlyClient struct {
	Client
	mu      sync.Mutex
	started map[object.Ref]func() (*unstructured.Unstructured, error)
}

func readSecretsEarly(ctx context.Context, c Client, home Home, names []string) Client {
	early := &earlyClient{Client: c, started: map[object.Ref]func() (*unstructured.Unstructured, error){}}
	for _, name := range names {
		ref := object.Ref{Kind: secrets().GVK.Kind, Namespace: home.String(), Name: name}
		early.started[ref] = cluster.ReadAhead(func() (*unstructured.Unstructured, error) {
			return c.Get(ctx, secrets(), ref.Namespace, ref.Name)
		})
	}
	return early
}

func (c *earlyClient) Get(
	ctx context.Context, m cluster.Mapping, namespace, name string,
) (*unstructured.Unstructured, error) {
	ref := object.Ref{Group: m.GVK.Group, Kind: m.GVK.Kind, Namespace: namespace, Name: name}
	c.mu.Lock()
	await := c.started[ref]
	delete(c.started, ref)
	c.mu.Unlock()
	if await != nil {
		return await()
	}
	return c.Client.Get(ctx, m, namespace, name)
}
