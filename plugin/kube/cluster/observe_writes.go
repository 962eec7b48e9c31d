package cluster

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Write is a successful request that may have changed an object.
type Write struct {
	Ref        object.Ref
	IsDeletion bool
	// ResourceVersion and Generation are from the server's answer. They are empty if it has no object.
	ResourceVersion string
	Generation      int64
}

type writeObserverKey struct{}

// ObserveWrites returns a context whose successful writes are passed to observe. Dry runs don't
// count. Several goroutines may call observe at once.
func ObserveWrites(ctx context.Context, observe func(Write)) context.Context {
	return context.WithValue(ctx, writeObserverKey{}, observe)
}

func notifyWriteObserver(ctx context.Context, r *request, answer []byte) {
	observe, ok := ctx.Value(writeObserverKey{}).(func(Write))
	if !ok || !r.writes() {
		return
	}
	write := Write{
		Ref:        object.Ref{Group: r.gk.Group, Kind: r.gk.Kind, Namespace: r.namespace, Name: r.name},
		IsDeletion: r.verb == verbDelete,
	}
	if written, err := decodeObject(answer); err == nil { // the answer to a deletion may be lost
		write.ResourceVersion = written.GetResourceVersion()
		write.Generation = written.GetGeneration()
	}
	observe(write)
}
