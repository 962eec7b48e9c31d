package records

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// FindUnlisted finds objects that have the label of a record and were applied by the field manager,
// but aren't in the record.
func FindUnlisted(
	ctx context.Context, loader *input.Loader, lookup *Lookup, rec *state.Record, manager string,
) ([]state.Found, error) {
	uids := map[object.Ref]string{}
	keys, err := Search(ctx, loader, lookup.Client, inventory.Search{
		Manifest: rec.Manifest,
		Selector: state.PartOfLabel + "=" + rec.ApplySetID(),
		Belongs: func(m cluster.Mapping, u *unstructured.Unstructured) bool {
			uids[object.Ref{
				Group:     m.GVK.Group,
				Kind:      m.GVK.Kind,
				Namespace: u.GetNamespace(),
				Name:      u.GetName(),
			}] = string(u.GetUID())
			return inventory.AppliedBy(manager, m, u)
		},
	})
	if err != nil {
		return nil, err
	}
	var holders map[object.Ref][]state.Holder
	if len(rec.Siblings) > 0 { // they may have the same label
		holders, err = lookup.Store.Holders(ctx, []state.Address{rec.Address()})
	}
	isSibling := func(other state.Holder) bool { return other.Name() == rec.Address().Name() }
	var out []state.Found
	for _, k := range keys {
		_, listed := rec.Find(k.Ref())
		if !listed && !slices.ContainsFunc(holders[k.Ref()], isSibling) {
			out = append(out, state.Found{Key: k, UID: uids[k.Ref()]})
		}
	}
	return out, err
}

// Search searches all kinds that the cluster serves. It warns about kinds that it can't read.
func Search(
	ctx context.Context, loader *input.Loader, client *cluster.Client, s inventory.Search,
) ([]state.Key, error) {
	kinds, complete, err := client.Kinds(ctx)
	if err != nil {
		return nil, err
	}
	if !complete {
		loader.Warn("some API groups can't be read, so their objects are not searched")
	}
	s.Kinds = kinds
	found, err := inventory.Find(ctx, client, s)
	for _, u := range found.Unread {
		loader.Warn("not searched: %s", u)
	}
	return found.Keys, err
}
