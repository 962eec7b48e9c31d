package takeover

import (
	"context"
	"fmt"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
)

// Reader is the cluster access of this package.
type Reader interface {
	storage.Reader
	Schema(ctx context.Context, gvk schema.GroupVersionKind) (*openapi.Schema, error)
}

// Releases reads the releases that objects belong to, each once. It is safe for
// concurrent use.
type Releases struct {
	StorageNamespaces storage.Namespaces

	mu   sync.Mutex
	read map[helm.Key]*helmRelease
}

// helmRelease holds the last-applied objects of one release.
type helmRelease struct {
	once    sync.Once
	objects []object.Object
	err     error
}

// LastApplied returns the object as its Helm release last applied it, or nil if no release has the
// object. It fails if the release can't be read.
func (h *Releases) LastApplied(
	ctx context.Context, c Reader, ref object.Ref, live map[string]any,
) (map[string]any, error) {
	key := helm.FindRelease(live)
	if key.Name == "" || key.Namespace == "" {
		return nil, nil
	}
	r := h.release(key)
	r.once.Do(func() {
		stored, err := storage.Read(ctx, c, h.StorageNamespaces.Locate(key))
		r.objects = stored.Objects
		r.err = err
	})
	if r.err != nil {
		return nil, fmt.Errorf("the manifest of Helm release %s/%s can't be read: %w", key.Namespace, key.Name, r.err)
	}
	for _, o := range r.objects {
		at := o.Ref()
		if at.Namespace == "" {
			at.Namespace = ref.Namespace // rendered objects may omit the namespace
		}
		if at == ref {
			// Helm adds this label to every rendered object.
			return fields.SetLabel(compare.NormalizeApplied(o.Body), helm.ManagedByLabel, helm.ManagedBy), nil
		}
	}
	return nil, nil
}

func (h *Releases) release(of helm.Key) *helmRelease {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.read == nil {
		h.read = map[helm.Key]*helmRelease{}
	}
	if h.read[of] == nil {
		h.read[of] = &helmRelease{}
	}
	return h.read[of]
}
