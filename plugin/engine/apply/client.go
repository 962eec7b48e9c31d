package apply

import (
	"context"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Writer is the part of *cluster.Client that a run uses. Its errors work with the functions of
// apimachinery's api/errors. If the context of a write ends, the client waits a moment for the
// answer. Without one the error is a *cluster.ErrOutcomeUnknown.
type Writer interface {
	Mapping(ctx context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error)
	InvalidateDiscovery()
	Get(ctx context.Context, m cluster.Mapping, namespace, name string) (*unstructured.Unstructured, error)
	List(ctx context.Context, m cluster.Mapping, o cluster.ListOptions) ([]*unstructured.Unstructured, error)
	Watch(ctx context.Context, m cluster.Mapping, namespace string, o cluster.ListOptions) (watch.Interface, error)
	Apply(ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.ApplyOptions) (*unstructured.Unstructured, error)
	Patch(ctx context.Context, m cluster.Mapping, namespace, name string, kind types.PatchType, data []byte,
		o cluster.WriteOptions) (*unstructured.Unstructured, error)
	// Create and Update are for kinds that support no patch.
	Create(ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.WriteOptions) (*unstructured.Unstructured, error)
	Update(ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.WriteOptions) (*unstructured.Unstructured, error)
	// Remove deletes an object. deleted reports that the object doesn't exist any more.
	Remove(ctx context.Context, m cluster.Mapping, namespace, name string, o cluster.DeleteOptions) (deleted bool, err error)
}

// Lock is the lock of a manifest.
type Lock interface {
	// Alive returns an error if the lock may be lost. Hold first waits for a slow renewal. No
	// write may start after an error of Hold.
	Alive() error
	Hold(ctx context.Context) error
}

// Session writes the record of one manifest during a run. *state.Session implements it.
type Session interface {
	Lock
	// WriteAhead records that these objects will be written.
	WriteAhead(ctx context.Context, wanted []state.Key) error
	// Applied and Removed note an outcome in memory. They can be called concurrently.
	Applied(e state.Entry)
	Removed(k state.Key)
	// Failed notes that an object has failed.
	Failed()
	// NoteFailedChanges notes that the run has changed the manifest, and has failed in this or another one.
	NoteFailedChanges()
	// Pending reports whether Save would write anything.
	Pending(final bool) bool
	// SaveProgress writes the outcomes so far. The record still shows the run as running.
	SaveProgress(ctx context.Context) error
	// Save writes the record. final says that the manifest was applied completely.
	Save(ctx context.Context, final bool, m state.Metadata) error
}
