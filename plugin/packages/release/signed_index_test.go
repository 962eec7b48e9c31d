package release

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
)

// singlePatch is a cluster that fails patches which overlap.
type singlePatch struct {
	Cluster
	busy sync.Mutex
}

func (s *singlePatch) Patch(context.Context, cluster.Mapping, string, string, types.PatchType, []byte, cluster.WriteOptions) (*unstructured.Unstructured, error) {
	if !s.busy.TryLock() {
		return nil, errors.New("two patches overlap")
	}
	defer s.busy.Unlock()
	time.Sleep(time.Millisecond)
	return &unstructured.Unstructured{}, nil
}

func TestReleasesPatchTheBookOneAtATime(t *testing.T) {
	b := signedIndex{&singlePatch{}, "system"}
	var all errgroup.Group
	for range 50 {
		all.Go(func() error {
			_, err := b.patch(t.Context(), "demo.shop", "entry")
			return err
		})
	}
	assert.NoError(t, all.Wait())
}
