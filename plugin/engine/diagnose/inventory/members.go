package inventory

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Members is the result of a search for objects.
type Members struct {
	// Keys are the keys for a manifest's record, in the order of state list.
	Keys []state.Key
	// Unread lists the kinds that couldn't be searched, with the reason.
	Unread []string
}

// Search describes which objects to find.
type Search struct {
	Manifest string
	Kinds    []cluster.Mapping
	// Namespace restricts the search to one namespace and excludes cluster-scoped
	// objects. If it is empty, the search covers everything.
	Namespace string
	Selector  string
	// Belongs reports whether a found object matches. It only receives the object's
	// metadata.
	Belongs func(m cluster.Mapping, u *unstructured.Unstructured) bool
}

// Find lists the metadata of every kind and returns the matching objects. An object
// that a controller owns never matches, whatever labels it has.
func Find(ctx context.Context, c Client, s Search) (Members, error) {
	var mu sync.Mutex
	var out Members
	seen := map[types.UID]bool{} // some objects are served in two API groups
	err := cluster.ForEach(s.Kinds, func(_ int, m cluster.Mapping) error {
		if s.Namespace != "" && !m.Namespaced {
			return nil
		}
		list, err := c.List(ctx, m, cluster.ListOptions{
			Namespace:     s.Namespace,
			LabelSelector: s.Selector,
			MetadataOnly:  true,
		})
		if ctx.Err() != nil {
			return ctx.Err()
		}
		mu.Lock()
		defer mu.Unlock()
		if err != nil && !apierrors.IsMethodNotSupported(err) && !apierrors.IsNotFound(err) {
			out.Unread = append(out.Unread, fmt.Sprintf("%s: %v", m.GVR.GroupResource(), err))
		}
		for _, u := range list {
			if metav1.GetControllerOf(u) == nil && !seen[u.GetUID()] && s.Belongs(m, u) {
				seen[u.GetUID()] = true
				out.Keys = append(out.Keys, newKey(s.Manifest, m, u))
			}
		}
		return nil
	})
	slices.SortFunc(out.Keys, state.CompareKeys)
	slices.SortFunc(out.Unread, cmp.Compare[string])
	return out, err
}

func newKey(manifest string, m cluster.Mapping, u *unstructured.Unstructured) state.Key {
	return state.Key{
		Manifest:  manifest,
		Group:     m.GVK.Group,
		Version:   m.GVK.Version,
		Kind:      m.GVK.Kind,
		Namespace: u.GetNamespace(),
		Name:      u.GetName(),
	}
}

// AppliedBy reports whether managedFields has an apply by the manager. For kinds
// without server-side apply, an update counts too.
func AppliedBy(manager string, m cluster.Mapping, u *unstructured.Unstructured) bool {
	return slices.ContainsFunc(u.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool {
		return e.Manager == manager &&
			e.Subresource == "" &&
			(e.Operation == metav1.ManagedFieldsOperationApply || m.SupportsOnlyPut())
	})
}
