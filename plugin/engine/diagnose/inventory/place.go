package inventory

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// PlaceObjects gives the objects of a Helm release their namespaces. Of two objects with one name, the later one stays.
func PlaceObjects(ctx context.Context, c Client, namespace string, rendered []object.Object) ([]object.Object, error) {
	placed := map[object.Ref]object.Object{}
	for _, o := range rendered {
		m, err := Resolve(ctx, c, state.KeyOf("", o))
		isClusterScoped := err == nil && !m.Namespaced // the read of the object reports the error
		o.Unstructured().SetNamespace(cmp.Or(o.Namespace(), namespace))
		if isClusterScoped {
			o.Unstructured().SetNamespace("")
		}
		placed[o.Ref()] = o
	}
	return slices.Collect(maps.Values(placed)), ctx.Err()
}
