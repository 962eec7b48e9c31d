package pods

import (
	"cmp"
	"context"
	"errors"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	apifields "k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// optionalMapper finds a kind that many clusters lack, without a new discovery. cluster.Client implements it.
type optionalMapper interface {
	OptionalMapping(ctx context.Context, gk schema.GroupKind) (cluster.Mapping, error)
}

// ListKind returns the objects of any kind, and none if the cluster doesn't serve it. An empty namespace means all.
func (r *Reader) ListKind(
	ctx context.Context, kind schema.GroupKind, namespace string,
) ([]*unstructured.Unstructured, error) {
	options := cluster.ListOptions{Namespace: namespace}
	if kind == kinds.Secret {
		options.FieldSelector = "type!=helm.sh/release.v1" // they are large, and nothing points to them
	}
	return r.listServed(ctx, options, func() (cluster.Mapping, error) { return r.findMapping(ctx, kind) })
}

// ListMetadata is like ListKind for a kind that the cluster probably has. It returns only metadata, and leaves no object out.
func (r *Reader) ListMetadata(
	ctx context.Context, kind schema.GroupKind, namespace string,
) ([]*unstructured.Unstructured, error) {
	options := cluster.ListOptions{Namespace: namespace, MetadataOnly: true}
	return r.listServed(ctx, options, func() (cluster.Mapping, error) { return r.client.Mapping(ctx, kind, "") })
}

// maxSingleLists limits the lists for single names or selectors, in each kind and namespace.
const maxSingleLists = 2 * cluster.DefaultMaxRequests

// ListNamed returns the object with a name, or none. Unlike Get, it needs the same right as ListKind. After many
// names it sends no request, and isListed is false. One list of the kind is then faster.
func (r *Reader) ListNamed(
	ctx context.Context, ref object.Ref, isMetadata bool,
) (found []*unstructured.Unstructured, isListed bool, err error) {
	if !r.reserveSingleList(links.Scope{Kind: ref.GroupKind(), Namespace: ref.Namespace}, ref.Name) {
		return nil, false, nil
	}
	options := cluster.ListOptions{
		Namespace:     ref.Namespace,
		FieldSelector: apifields.OneTermEqualSelector("metadata.name", ref.Name).String(),
		MetadataOnly:  isMetadata,
	}
	found, err = r.Narrow().listServed(ctx, options, func() (cluster.Mapping, error) { return r.findMapping(ctx, ref.GroupKind()) })
	return found, true, err
}

// reserveSingleList reports whether a name or a selector is within maxSingleLists.
func (r *Reader) reserveSingleList(scope links.Scope, term string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.singles[scope]) < maxSingleLists {
		r.singles[scope] = r.singles[scope].Clone().Insert(term)
	}
	return r.singles[scope].Has(term)
}

// ListVersion returns the objects of a kind in all namespaces, as one version shows them. It doesn't keep the answer.
func (r *Reader) ListVersion(ctx context.Context, kind schema.GroupVersionKind) ([]*unstructured.Unstructured, error) {
	m, err := r.client.Mapping(ctx, kind.GroupKind(), kind.Version)
	if err != nil {
		return nil, err
	}
	return r.client.List(ctx, m, cluster.ListOptions{})
}

func (r *Reader) listServed(
	ctx context.Context, options cluster.ListOptions, findMapping func() (cluster.Mapping, error),
) ([]*unstructured.Unstructured, error) {
	m, err := findMapping()
	if err != nil {
		return nil, dropAnswer(err)
	}
	found, err := r.list(ctx, m, options)
	missing := (*cluster.ErrNoKind)(nil)
	if errors.As(err, &missing) { // discovery was out of date
		if _, err := findMapping(); err != nil {
			return nil, dropAnswer(err)
		}
	}
	return found.items, dropAnswer(err)
}

// dropAnswer returns nil for an error that only means that there are no objects.
func dropAnswer(err error) error {
	if cluster.JudgeRead(err) == cluster.ReadAnswered {
		return nil
	}
	return err
}

func (r *Reader) findMapping(ctx context.Context, kind schema.GroupKind) (cluster.Mapping, error) {
	if kind == kinds.Pod {
		return Mapping(), nil
	}
	mapper, ok := r.client.(optionalMapper)
	if ok && !kinds.IsBuiltIn(kind.Group) {
		return mapper.OptionalMapping(ctx, kind)
	}
	return r.client.Mapping(ctx, kind, "")
}

// ListSources returns the objects in the scopes whose links count, and the errors of the lists that failed.
// Terminating objects and the hooks of charts don't count.
func (r *Reader) ListSources(
	ctx context.Context, scopes sets.Set[links.Scope],
) (map[object.Ref]*unstructured.Unstructured, []error) {
	_ = cluster.ForEach(scopes.UnsortedList(), func(_ int, scope links.Scope) error { // the Reader keeps each answer and each error
		_, _, err := r.listScope(ctx, scope)
		return err
	})
	var failures []error
	sources := map[object.Ref]*unstructured.Unstructured{}
	seen := sets.New[links.Scope]()
	for scope := range scopes {
		items, listed, err := r.listScope(ctx, scope)
		if err != nil {
			failures = append(failures, err)
		}
		if seen.Has(listed) {
			continue
		}
		seen.Insert(listed)
		for _, u := range items {
			isHook := fields.TextAt(u.Object, "metadata", "annotations", links.HookAnnotation) != ""
			if u.GetDeletionTimestamp() == nil && !isHook {
				sources[object.Ref{
					Group:     scope.Kind.Group,
					Kind:      scope.Kind.Kind,
					Namespace: u.GetNamespace(),
					Name:      u.GetName(),
				}] = u
			}
		}
	}
	slices.SortFunc(failures, func(firstErr, secondErr error) int {
		return cmp.Compare(firstErr.Error(), secondErr.Error())
	})
	return sources, failures
}

// listScope looks beyond the namespace of a scope if that may find more, and the user may do it.
func (r *Reader) listScope(
	ctx context.Context, s links.Scope,
) (items []*unstructured.Unstructured, listed links.Scope, err error) {
	if s.Kind == kinds.CustomResourceDefinition {
		items, err = r.listLinkedDefinitions(ctx)
		return items, links.Scope{Kind: s.Kind}, err
	}
	if s.IsWider {
		items, err = r.ListKind(ctx, s.Kind, "")
		if !apierrors.IsForbidden(err) {
			return items, links.Scope{Kind: s.Kind}, err
		}
	}
	items, narrowErr := r.ListKind(ctx, s.Kind, s.Namespace)
	if narrowErr != nil {
		return items, s, narrowErr
	}
	return items, s, err
}
