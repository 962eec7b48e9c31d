package planner

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// maxLookUps limits the single gets for objects that a list with a selector didn't return.
const maxLookUps = 3

// list lists the kind with a selector, and looks up the objects that the selector missed.
func (r *kindRead) list(ctx context.Context, metadataOnly bool) ([]*unstructured.Unstructured, error) {
	o := cluster.ListOptions{MetadataOnly: metadataOnly, LabelSelector: cmp.Or(r.only, r.selector())}
	list, err := r.listNamespaces(ctx, o)
	if err != nil || o.LabelSelector == "" {
		return list, r.wrap(err)
	}
	found := r.index(list)
	missing := r.refsWhere(func(ref object.Ref) bool { return found[ref] == nil })
	if len(missing) > maxLookUps && r.only == "" {
		o.LabelSelector = "" // many labels are missing, so one list is cheaper
		list, err = r.listNamespaces(ctx, o)
		return list, r.wrap(err)
	}
	more, err := r.getEach(ctx, missing)
	return append(list, more...), r.wrap(err)
}

// selector narrows a LIST to the members of our ApplySets. It is only an optimisation, because list
// looks up missing objects. It is empty if an object isn't recorded yet and so has no label.
func (r *kindRead) selector() string {
	if r.unlabelled || len(r.labels) == 0 {
		return ""
	}
	return fmt.Sprintf("%s in (%s)", state.PartOfLabel, strings.Join(fields.SortedKeys(r.labels), ","))
}

// listNamespaces lists across all namespaces if it needs more than one. Without permission it falls
// back to one list per namespace, then to single gets.
func (r *kindRead) listNamespaces(ctx context.Context, o cluster.ListOptions) ([]*unstructured.Unstructured, error) {
	if len(r.namespaces) > 1 {
		list, err := r.cluster.List(ctx, r.mapping, o)
		if !isListRefused(err) {
			return list, err
		}
	}
	lists := make([][]*unstructured.Unstructured, len(r.namespaces))
	err := cluster.ForEach(fields.SortedKeys(r.namespaces), func(i int, ns string) (err error) {
		inNamespace := o
		inNamespace.Namespace = ns
		lists[i], err = r.cluster.List(ctx, r.mapping, inNamespace)
		if isListRefused(err) {
			lists[i], err = r.getEach(ctx, r.refsWhere(func(ref object.Ref) bool { return ref.Namespace == ns }))
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return slices.Concat(lists...), nil
}

// isListRefused reports whether listing is forbidden or unsupported.
func isListRefused(err error) bool {
	return apierrors.IsForbidden(err) || apierrors.IsMethodNotSupported(err)
}

func (r *kindRead) refsWhere(keep func(object.Ref) bool) []object.Ref {
	return slices.DeleteFunc(slices.Collect(maps.Keys(r.refs)), func(ref object.Ref) bool { return !keep(ref) })
}

func (r *kindRead) wrap(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("read the live objects of kind %s: %w", r.mapping.GVK.Kind, err)
}

// getEach sends one request for each object, and omits missing objects.
func (r *kindRead) getEach(ctx context.Context, refs []object.Ref) ([]*unstructured.Unstructured, error) {
	found := make([]*unstructured.Unstructured, len(refs))
	err := cluster.ForEach(refs, func(i int, ref object.Ref) (err error) {
		found[i], err = getOne(ctx, r.cluster, r.mapping, ref)
		return err
	})
	if err != nil {
		return nil, err
	}
	return slice.Filter(found, func(u *unstructured.Unstructured) bool { return u != nil }), nil
}

// getOne returns nil if the object is not found.
func getOne(ctx context.Context, c Reader, m cluster.Mapping, ref object.Ref) (*unstructured.Unstructured, error) {
	u, err := c.Get(ctx, m, ref.Namespace, ref.Name)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	return u, err
}
