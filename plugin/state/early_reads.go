package state

import (
	"context"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// earlyClient answers the first Get of some Secrets from requests that have already started. Without the lock,
// such a Secret can be older than the ConfigMaps of its record, so the caller must check that.
type earlyClient struct {
	Client
	mu      sync.Mutex
	started map[object.Ref]func() (*unstructured.Unstructured, error)
}

// WithEarlyHistories returns a store that has begun to read the histories under these names.
func (s *Store) WithEarlyHistories(ctx context.Context, names []string) *Store {
	var needed []string
	for _, name := range names {
		needed = append(needed, HistoryName(name))
	}
	early := s.At(s.RecordNamespace)
	early.Client = readSecretsEarly(ctx, s.Client, s.RecordNamespace, needed)
	return early
}

func readSecretsEarly(ctx context.Context, c Client, recordNamespace RecordNamespace, names []string) *earlyClient {
	early := &earlyClient{Client: c, started: map[object.Ref]func() (*unstructured.Unstructured, error){}}
	for _, name := range names {
		ref := object.Ref{Kind: secrets().GVK.Kind, Namespace: recordNamespace.String(), Name: name}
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

// discardUnused waits for the requests whose answer wasn't needed, so that none outlives the read of its record.
func (c *earlyClient) discardUnused() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, await := range c.started {
		_, _ = await()
	}
	clear(c.started)
}
