package pods

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// FindBinding returns the binding of a claim's class. It sends no request for an object whose readiness doesn't
// depend on a class.
func (r *Reader) FindBinding(ctx context.Context, live map[string]any) readiness.Binding {
	name := readiness.FindDecidingClass(live)
	if name == "" {
		return readiness.NoClass
	}
	class, err := r.Get(ctx, object.Ref{Group: kinds.StorageClass.Group, Kind: kinds.StorageClass.Kind, Name: name})
	switch {
	case err != nil:
		return readiness.UnreadableClass
	case class == nil:
		return readiness.NoClass
	case class["volumeBindingMode"] == "WaitForFirstConsumer":
		return readiness.BindsAtFirstUse
	default:
		return readiness.BindsAtOnce
	}
}
