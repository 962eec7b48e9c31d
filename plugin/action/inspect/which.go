package inspect

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Which returns the manifests that record the object KIND/NAME of the client's namespace, or else
// one of its owners. chain leads from the object to that owner. It is an error if there is no manifest.
func Which(
	ctx context.Context, k *records.Lookup, word string,
) (manifests []state.Address, chain []object.Ref, err error) {
	names, err := k.Reader.Manifests(ctx)
	if err != nil {
		return nil, nil, err
	}
	c := k.Client
	recorded := map[object.Ref][]state.Address{}
	namespace, _ := c.Namespace()
	k.ReadAhead(ctx, names)
	var all []state.Address
	var readErr error
	for _, name := range names {
		q := k.NewRequest(targeting.Show, name)
		q.Namespace = "" // it is the namespace of the object, whose owner may be cluster-scoped
		found, err := k.FindRecorded(ctx, q)
		all = append(all, found...)
		readErr = errors.Join(readErr, err)
	}
	for _, at := range all {
		rec, err := k.Reader.Read(ctx, at)
		if err != nil {
			readErr = errors.Join(readErr, err)
			continue
		}
		for _, e := range rec.Entries {
			recorded[e.Key.Ref()] = append(recorded[e.Key.Ref()], at)
		}
		if _, err := inventory.Pick(ctx, c, rec, []string{word}, namespace); err == nil {
			manifests = append(manifests, at)
		}
	}
	if len(manifests) > 0 {
		return manifests, nil, nil
	}
	ref, live, err := findLive(ctx, c, word, namespace)
	if err == nil {
		chain, err = pods.NewReader(c).FindChain(ctx, ref, live, func(ref object.Ref, _ labels.Set) bool {
			return recorded[ref] != nil
		})
	}
	switch {
	case len(chain) > 0:
		return recorded[chain[len(chain)-1]], chain, nil
	case err != nil:
		return nil, nil, fmt.Errorf("the manifest of %s is unknown: %w", word, errors.Join(err, readErr))
	case readErr != nil:
		return nil, nil, fmt.Errorf("no manifest records %s or one of its owners, unless an unreadable record does: %w",
			ref, readErr)
	}
	return nil, nil, fmt.Errorf("no manifest records %s or one of its owners", ref)
}

// findLive reads the object KIND/NAME. If several groups have the kind, the core group wins.
func findLive(
	ctx context.Context, c *cluster.Client, word, namespace string,
) (object.Ref, *unstructured.Unstructured, error) {
	kind, name, _ := strings.Cut(word, "/")
	kinds, _, err := c.Kinds(ctx)
	if err != nil {
		return object.Ref{}, nil, err
	}
	toRef := func(m cluster.Mapping) object.Ref {
		return object.Ref{Group: m.GVK.Group, Kind: m.GVK.Kind, Name: name}
	}
	i := slices.IndexFunc(kinds, func(m cluster.Mapping) bool { return inventory.IsNamedBy(ctx, c, word, toRef(m)) })
	if i < 0 {
		return object.Ref{}, nil, fmt.Errorf("no record lists it, and %q isn't a kind whose owners can be read",
			strings.TrimSuffix(kind, "."))
	}
	ref := toRef(kinds[i])
	if kinds[i].Namespaced {
		ref.Namespace = namespace
	}
	live, err := c.Get(ctx, kinds[i], ref.Namespace, name)
	return ref, live, err
}
