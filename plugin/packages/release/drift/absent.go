package drift

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Cluster is the client that the package needs. *cluster.Client implements it.
type Cluster interface {
	Mapping(ctx context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error)
	List(ctx context.Context, m cluster.Mapping, o cluster.ListOptions) ([]*unstructured.Unstructured, error)
}

// Object is an object that must exist.
type Object struct {
	Ref object.Ref
	// Version is the API version of the rendered object.
	Version string
}

const (
	// listTimeout limits listing one kind.
	listTimeout = 30 * time.Second
	// listsAtOnce limits the parallel lists.
	listsAtOnce = 5
	// askedFor is the maximum number of objects per kind that are looked up one by one. If
	// the list with the label selector misses more than that, all objects of the kind are
	// listed.
	askedFor = 10
)

// Absent returns the objects that are missing in the cluster, in the given order. An error
// means that some kinds couldn't be checked. The returned objects are missing even then.
// If all objects belong to one instance, its name spares listing the objects of the others.
func Absent(ctx context.Context, c Cluster, instance string, objects []Object) ([]object.Ref, error) {
	selector := api.LabelInstance
	if instance != "" {
		selector += "=" + instance
	}
	kinds := map[schema.GroupVersionKind][]object.Ref{}
	for _, o := range objects {
		gvk := o.Ref.GroupKind().WithVersion(o.Version)
		kinds[gvk] = append(kinds[gvk], o.Ref)
	}
	absent := make([][]object.Ref, len(kinds))
	served := slices.Collect(maps.Keys(kinds))
	faults := cluster.TryEachBounded(listsAtOnce, served, func(i int, gvk schema.GroupVersionKind) (err error) {
		ctx, cancel := context.WithTimeout(ctx, listTimeout)
		defer cancel()
		absent[i], err = absentOf(ctx, c, gvk, kinds[gvk], selector)
		if err != nil {
			return fmt.Errorf("list kind %s: %w", gvk.Kind, err)
		}
		return nil
	})
	missing := sets.New(slices.Concat(absent...)...)
	var out []object.Ref
	for _, o := range objects {
		if missing.Has(o.Ref) {
			out = append(out, o.Ref)
			delete(missing, o.Ref)
		}
	}
	return out, errors.Join(faults...)
}

// absentOf checks the objects of one kind. If the cluster no longer serves the kind, all of
// them are missing.
func absentOf(
	ctx context.Context, c Cluster, gvk schema.GroupVersionKind, refs []object.Ref, selector string,
) ([]object.Ref, error) {
	m, err := c.Mapping(ctx, gvk.GroupKind(), gvk.Version)
	var none *cluster.ErrNoKind
	switch {
	case errors.As(err, &none) && len(none.Served) > 0:
		m, err = c.Mapping(ctx, gvk.GroupKind(), none.Served[0])
	case errors.As(err, &none):
		return refs, nil
	}
	if err != nil {
		return nil, err
	}
	missing, err := lookFor(ctx, c, m, refs, selector)
	switch {
	case err != nil || len(missing) == 0:
		return nil, err
	case len(missing) > askedFor:
		return lookFor(ctx, c, m, missing, "")
	}
	return eachAbsent(ctx, c, m, missing)
}

// lookFor lists the existing objects and returns the missing ones. For several namespaces,
// it lists the whole cluster, or each namespace if the user may not do that.
func lookFor(
	ctx context.Context, c Cluster, m cluster.Mapping, refs []object.Ref, selector string,
) ([]object.Ref, error) {
	spaces := namespacesOf(refs)
	if len(spaces) > 1 {
		list, err := c.List(ctx, m, cluster.ListOptions{LabelSelector: selector, MetadataOnly: true})
		if err == nil || !apierrors.IsForbidden(err) {
			return missingFrom(refs, list), err
		}
	}
	for _, namespace := range spaces {
		list, err := c.List(ctx, m, cluster.ListOptions{
			Namespace:     namespace,
			LabelSelector: selector,
			MetadataOnly:  true,
		})
		if err != nil {
			return nil, err
		}
		refs = missingFrom(refs, list)
	}
	return refs, nil
}

// eachAbsent looks up objects one by one.
func eachAbsent(ctx context.Context, c Cluster, m cluster.Mapping, refs []object.Ref) ([]object.Ref, error) {
	var out []object.Ref
	for _, ref := range refs {
		list, err := c.List(ctx, m, cluster.ListOptions{
			Namespace:     ref.Namespace,
			FieldSelector: "metadata.name=" + ref.Name,
			MetadataOnly:  true,
		})
		if err != nil {
			return nil, err
		}
		if len(list) == 0 {
			out = append(out, ref)
		}
	}
	return out, nil
}

func namespacesOf(refs []object.Ref) []string {
	var out []string
	for _, ref := range refs {
		if !slices.Contains(out, ref.Namespace) {
			out = append(out, ref.Namespace)
		}
	}
	return out
}

// missingFrom removes the listed objects from refs.
func missingFrom(refs []object.Ref, list []*unstructured.Unstructured) []object.Ref {
	there := make(map[[2]string]bool, len(list))
	for _, u := range list {
		there[[2]string{u.GetNamespace(), u.GetName()}] = true
	}
	return slice.Filter(refs, func(ref object.Ref) bool { return !there[[2]string{ref.Namespace, ref.Name}] })
}
