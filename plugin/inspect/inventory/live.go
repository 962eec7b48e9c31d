package inventory

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/util/workqueue"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Client is the part of *cluster.Client that this package needs.
type Client interface {
	Mapping(ctx context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error)
	Get(ctx context.Context, m cluster.Mapping, namespace, name string) (*unstructured.Unstructured, error)
	List(ctx context.Context, m cluster.Mapping, o cluster.ListOptions) ([]*unstructured.Unstructured, error)
}

var _ Client = (*cluster.Client)(nil)

// Found is the live state of one entry. If both Object and Err are nil, the object
// doesn't exist.
type Found struct {
	Mapping cluster.Mapping
	Object  *unstructured.Unstructured
	// Err is set if the object can't be read or its kind isn't served.
	Err error
}

// fewObjects is the largest number of objects of a kind that are read one by one. A
// list would also transfer objects that aren't in the record.
const fewObjects = 3

// concurrency is the maximum number of concurrent requests.
const concurrency = 16

// Live reads the live objects of entries. Errors for single objects or kinds are in
// Found. Live itself only fails if the context ends.
func Live(ctx context.Context, c Client, entries []state.Entry) (map[state.Key]Found, error) {
	out := make(map[state.Key]Found, len(entries))
	groups, unserved := byKind(ctx, c, entries)
	for key, err := range unserved {
		out[key] = Found{Err: err}
	}
	readOne := func(inner context.Context, k *kind) map[state.Key]Found {
		return k.read(inner, c)
	}
	err := readKinds(ctx, groups, readOne, out)
	if err != nil {
		return nil, fmt.Errorf("read the recorded objects: %w", err)
	}
	return out, ctx.Err()
}

// byKind groups entries by resource. unserved contains the errors for entries whose
// kind isn't served.
func byKind(
	ctx context.Context, c Client, entries []state.Entry,
) (groups map[schema.GroupVersionResource]*kind, unserved map[state.Key]error) {
	groups = map[schema.GroupVersionResource]*kind{}
	unserved = map[state.Key]error{}
	for _, e := range entries {
		m, err := Resolve(ctx, c, e.Key)
		if err != nil {
			unserved[e.Key] = err
			continue
		}
		if groups[m.GVR] == nil {
			groups[m.GVR] = &kind{mapping: m, namespaces: map[string]bool{}}
		}
		groups[m.GVR].add(e.Key)
	}
	return groups, unserved
}

// readKinds calls read for several kinds concurrently and adds the results to out. It
// only fails if the context ends.
func readKinds(
	ctx context.Context,
	groups map[schema.GroupVersionResource]*kind,
	read func(context.Context, *kind) map[state.Key]Found,
	out map[state.Key]Found,
) error {
	var mu sync.Mutex
	g, inner := errgroup.WithContext(ctx)
	g.SetLimit(concurrency)
	for _, k := range groups {
		g.Go(func() error {
			found := read(inner, k)
			mu.Lock()
			defer mu.Unlock()
			maps.Copy(out, found)
			return inner.Err()
		})
	}
	return g.Wait()
}

// Resolve returns the mapping for an entry. If the recorded version isn't served any
// more, it uses another version.
func Resolve(ctx context.Context, c Client, k state.Key) (cluster.Mapping, error) {
	gk := k.Ref().GroupKind()
	m, err := c.Mapping(ctx, gk, k.Version)
	var none *cluster.ErrNoKind
	if errors.As(err, &none) && len(none.Served) > 0 {
		return c.Mapping(ctx, gk, none.Served[0])
	}
	return m, err
}

// kind holds the entries of one resource.
type kind struct {
	mapping    cluster.Mapping
	keys       []state.Key
	namespaces map[string]bool
}

func (k *kind) add(key state.Key) {
	k.keys = append(k.keys, key)
	k.namespaces[k.place(key).Namespace] = true
}

// place returns the identity of the object. The original tool also records a namespace
// for cluster-scoped objects, which place removes.
func (k *kind) place(key state.Key) object.Ref {
	ref := key.Ref()
	if !k.mapping.Namespaced {
		ref.Namespace = ""
	}
	return ref
}

func (k *kind) read(ctx context.Context, c Client) map[state.Key]Found {
	if len(k.keys) > fewObjects {
		if found, ok := k.list(ctx, c, false); ok {
			return found
		}
	}
	found := make([]Found, len(k.keys))
	workqueue.ParallelizeUntil(context.WithoutCancel(ctx), fewObjects, len(k.keys), func(i int) {
		ref := k.place(k.keys[i])
		found[i].Mapping = k.mapping
		u, err := c.Get(ctx, k.mapping, ref.Namespace, ref.Name)
		if !apierrors.IsNotFound(err) {
			found[i].Object = u
			found[i].Err = err
		}
	})
	out := make(map[state.Key]Found, len(k.keys))
	for i, key := range k.keys {
		out[key] = found[i]
	}
	return out
}

// list reads all objects of the kind with one list, or only their metadata. It returns
// false if the list fails.
func (k *kind) list(ctx context.Context, c Client, metadataOnly bool) (map[state.Key]Found, bool) {
	o := cluster.ListOptions{MetadataOnly: metadataOnly}
	if len(k.namespaces) == 1 {
		o.Namespace = k.place(k.keys[0]).Namespace
	}
	isRevision := func(key state.Key) bool { return strings.HasPrefix(key.Name, helm.SecretPrefix) }
	if k.mapping.GVK.GroupKind() == kinds.Secret && !slices.ContainsFunc(k.keys, isRevision) {
		o.FieldSelector = "type!=" + helm.SecretType // Helm's revisions are many and large
	}
	list, err := c.List(ctx, k.mapping, o)
	if err != nil {
		return nil, false
	}
	live := make(map[object.Ref]*unstructured.Unstructured, len(list))
	for _, u := range list {
		live[object.Ref{
			Group:     k.mapping.GVK.Group,
			Kind:      k.mapping.GVK.Kind,
			Namespace: u.GetNamespace(),
			Name:      u.GetName(),
		}] = u
	}
	out := make(map[state.Key]Found, len(k.keys))
	for _, key := range k.keys {
		out[key] = Found{Mapping: k.mapping, Object: live[k.place(key)]}
	}
	return out, true
}
