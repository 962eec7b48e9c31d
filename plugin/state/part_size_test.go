package state

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// narrowProxy refuses requests above a size, as nginx does.
type narrowProxy struct {
	*fakeCluster
	maxBytes, refused int
}

func (p *narrowProxy) Create(ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.WriteOptions) (*unstructured.Unstructured, error) {
	if err := p.check(body); err != nil {
		return nil, err
	}
	return p.fakeCluster.Create(ctx, m, body, o)
}

func (p *narrowProxy) Update(ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.WriteOptions) (*unstructured.Unstructured, error) {
	if err := p.check(body); err != nil {
		return nil, err
	}
	return p.fakeCluster.Update(ctx, m, body, o)
}

func (p *narrowProxy) check(body map[string]any) error {
	text, err := json.Marshal(body)
	if err == nil && len(text) > p.maxBytes {
		p.refused++
		return apierrors.NewRequestEntityTooLargeError("proxy")
	}
	return err
}

func (p *narrowProxy) newStore() *Store {
	s := newStore(p.fakeCluster)
	s.Client = p
	return s
}

// applyAll notes objects whose bodies can't be compressed much.
func applyAll(t *testing.T, s *Session, count int, hash string, randomBytes int) {
	t.Helper()
	for i := range count {
		text := ""
		for len(text) < randomBytes {
			text += rand.Text()
		}
		e := entry(t, fmt.Sprintf("m//v1/Namespace/%s-%03d", strings.Repeat("n", 200), i), hash)
		e.Body = map[string]any{"kind": "Namespace", "data": text}
		s.Applied(e)
	}
}

func TestARecordShrinksToFitAProxyAndKeepsThatSize(t *testing.T) {
	t.Parallel()
	p := &narrowProxy{fakeCluster: newFakeCluster(t).withNamespace(), maxBytes: 40 << 10}
	for _, hash := range []string{hashA, hashB} {
		p.refused = 0
		s := begin(t, p.newStore(), "m")
		applyAll(t, s, 200, hash, 300)
		require.NoError(t, s.Save(t.Context(), true, Metadata{}))
		require.NoError(t, s.End(t.Context()))
		assert.Empty(t, s.Notes())
		assert.Equal(t, hash == hashA, p.refused > 0, "only the first run is refused")

		rec, err := p.newStore().Read(t.Context(), Address{Manifest: "m"})
		require.NoError(t, err)
		require.Len(t, rec.Entries, 200)
		assert.False(t, slices.ContainsFunc(rec.Entries, func(e Entry) bool { return e.ContentHash != hash || e.Body == nil }))
	}
}

func TestAProxyThatRefusesEvenSmallPartsIsAnError(t *testing.T) {
	t.Parallel()
	p := &narrowProxy{fakeCluster: newFakeCluster(t).withNamespace(), maxBytes: 4 << 10}
	s := begin(t, p.newStore(), "m")
	applyAll(t, s, 100, hashA, 0)
	err := s.Save(t.Context(), true, Metadata{})
	assert.True(t, apierrors.IsRequestEntityTooLargeError(err), "%v", err)
}

// The record was written without the proxy, so its entries have to move between stored shards.
func TestARunKilledWhileItSplitsTheRecordLosesNoEntry(t *testing.T) {
	t.Parallel()
	for n, finished := 0, false; !finished; n++ {
		require.Less(t, n, 30, "the run never ends")
		p := &narrowProxy{fakeCluster: newFakeCluster(t).withNamespace(), maxBytes: 1 << 20}
		s := begin(t, p.newStore(), "m")
		s.draft.limit = 32 << 10
		applyAll(t, s, 130, hashA, 0)
		require.NoError(t, s.Save(t.Context(), true, Metadata{}))
		require.NoError(t, s.End(t.Context()))

		p.maxBytes = 14 << 10
		s = begin(t, p.newStore(), "m")
		killed(p.fakeCluster, n, false)
		applyAll(t, s, 130, hashB, 0)
		finished = s.Save(t.Context(), true, Metadata{}) == nil
		s.lease.stop()
		p.before = nil

		rec, err := p.newStore().Read(t.Context(), Address{Manifest: "m"})
		require.NoError(t, err)
		require.Empty(t, rec.Damaged, "killed after %d requests", n)
		require.Len(t, rec.Entries, 130, "killed after %d requests", n)
	}
}
