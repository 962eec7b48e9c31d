package release

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// spy keeps the answers of a cluster, and the selectors of its watches.
type spy struct {
	Cluster
	mu        sync.Mutex
	answers   strings.Builder
	selectors []string
	gets      int // of the index
}

func (s *spy) keep(answer any, err error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil {
		return err
	}
	return json.NewEncoder(&s.answers).Encode(answer)
}

func (s *spy) Get(ctx context.Context, m cluster.Mapping, namespace, name string) (*unstructured.Unstructured, error) {
	if name == IndexName {
		s.gets++ // one request at a time
	}
	u, err := s.Cluster.Get(ctx, m, namespace, name)
	return u, s.keep(u, err)
}

func (s *spy) List(ctx context.Context, m cluster.Mapping, o cluster.ListOptions) ([]*unstructured.Unstructured, error) {
	list, err := s.Cluster.List(ctx, m, o)
	return list, s.keep(list, err)
}

func (s *spy) Patch(ctx context.Context, m cluster.Mapping, namespace, name string, kind types.PatchType, data []byte, o cluster.WriteOptions) (*unstructured.Unstructured, error) {
	u, err := s.Cluster.Patch(ctx, m, namespace, name, kind, data, o)
	return u, s.keep(u, err)
}

func (s *spy) Watch(ctx context.Context, m cluster.Mapping, namespace string, o cluster.ListOptions) (watch.Interface, error) {
	s.mu.Lock()
	s.selectors = append(s.selectors, o.LabelSelector)
	s.mu.Unlock()
	return s.Cluster.Watch(ctx, m, namespace, o)
}

// newLeader returns a service that has read the index.
func (w *testbed) newLeader(c Cluster) *Service {
	s := &Service{Cluster: c}
	require.NoError(w.t, s.PrepareKey(w.t.Context(), w.ns))
	return s
}

func TestRunsReadNothingOfOtherApplications(t *testing.T) {
	w := newTestbed(t)
	upgrade := func(s *Service, instance, text string) Outcome {
		r := w.request(strings.ReplaceAll(text, "d8a-shop", "d8a-"+instance))
		r.Instance = instance
		for _, o := range r.Objects {
			o.Unstructured().SetLabels(map[string]string{api.LabelInstance: instance})
		}
		out, err := s.Upgrade(t.Context(), r)
		require.NoError(t, err)
		return out
	}
	text := config + job("d8a-shop-job", "", "")
	for i := range 4 {
		text += configMap(fmt.Sprint("d8a-shop-", i), "")
	}
	upgrade(w.service, "neighbour", text)
	seen := &spy{Cluster: w.client}
	leader := w.newLeader(seen)
	seen.answers.Reset()

	assert.True(t, upgrade(leader, "shop", text).Upgraded)
	assert.False(t, upgrade(leader, "shop", text).Upgraded)
	assert.Equal(t, 2, upgrade(leader, "shop", config).Revision)
	require.NoError(t, leader.Uninstall(t.Context(), w.ns, "shop", nil))

	assert.Equal(t, 1, seen.gets)
	assert.NotContains(t, seen.answers.String(), "neighbour")
	assert.NotEmpty(t, seen.selectors)
	assert.NotContains(t, seen.selectors, "")
	assert.False(t, w.entered())
}

func TestConcurrentEntriesCauseNoConflict(t *testing.T) {
	w := newTestbed(t)
	seen := &spy{Cluster: w.client}
	index := w.newLeader(seen).index
	before := seen.gets
	var all errgroup.Group
	for i := range 20 {
		all.Go(func() error {
			s, err := index.assignEpoch(t.Context(), seal{number: 1})
			if err != nil {
				return err
			}
			return index.setEntry(t.Context(), fmt.Sprint("demo.shop-", i), seal{}, s)
		})
	}
	require.NoError(t, all.Wait())
	assert.Equal(t, before, seen.gets)
	stored, err := w.newLeader(w.client).index.releases(t.Context())
	require.NoError(t, err)
	assert.Len(t, stored, 20)
}

func TestLeaderNoticesChangesOfTheIndexAtItsNextPatch(t *testing.T) {
	t.Parallel()
	deleteIndex := func(w *testbed) { w.delete("v1", "Secret", IndexName) }
	for name, c := range map[string]struct {
		change func(w *testbed)
		want   string
	}{
		"another release": {change: func(w *testbed) {
			w.make("{apiVersion: v1, kind: Secret, metadata: {name: "+IndexName+"}, stringData: {demo.blog: 1 e}}", "other")
		}},
		"the same release": {want: errTaken.Error(), change: func(w *testbed) {
			w.make("{apiVersion: v1, kind: Secret, metadata: {name: "+IndexName+"}, stringData: {"+w.ns+".shop: 7 e}}", "other")
		}},
		"a deleted Secret": {want: "not found", change: deleteIndex},
		"a new key":        {want: "the signing key was replaced", change: func(w *testbed) { deleteIndex(w); w.newLeader(w.client) }},
	} {
		t.Run(name, func(t *testing.T) {
			w := newTestbed(t)
			w.upgrade(config)
			c.change(w)
			changed := strings.Replace(config, `"1"`, `"2"`, 1)
			if c.want != "" {
				_, err := w.service.Upgrade(t.Context(), w.request(changed))
				require.ErrorContains(t, err, c.want)
			}
			assert.True(t, w.upgrade(changed).Upgraded)
			w.service = w.newLeader(w.client)
			assert.False(t, w.upgrade(changed).Upgraded, "the next leader accepts the revision")
		})
	}
}

// docs/packages/controller.md states the number. The name of a release is a label, so it has at most 63 bytes.
func TestIndexHoldsTheDocumentedNumberOfReleases(t *testing.T) {
	w := newTestbed(t)
	data := map[string]any{keyData: base64.StdEncoding.EncodeToString(make([]byte, keySize))}
	for i := range 15_000 - 1 {
		data[fmt.Sprintf("demo.%058d", i)] = base64.StdEncoding.EncodeToString([]byte("99999 0123456789abcdef"))
	}
	_, err := w.client.Create(t.Context(), secrets(), map[string]any{
		"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": IndexName, "namespace": w.ns, "managedFields": []any{map[string]any{}}}, "data": data,
	}, cluster.WriteOptions{})
	require.NoError(t, err)
	w.upgrade(config)
	assert.True(t, w.entered())
}
