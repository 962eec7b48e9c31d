package kinds

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"

// FindNamespace returns the namespace that an object is in. A Namespace counts as being in itself.
func FindNamespace(ref object.Ref) string {
	if ref.GroupKind() == Namespace {
		return ref.Name
	}
	return ref.Namespace
}
