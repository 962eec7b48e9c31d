package view

import (
	"context"
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// Bodies are objects by their identity.
type Bodies map[object.Ref]map[string]any

type listKey struct {
	links.Scope
	// version is empty for the preferred one.
	version    string
	isMetadata bool
	// isOfSettings is set for the Pods of ListSettingUsers.
	isOfSettings bool
}

func newListKey(kind schema.GroupKind, namespace string) listKey {
	return listKey{Scope: links.Scope{Kind: kind, Namespace: namespace}}
}

// ListBefore returns the live objects of a kind. An empty namespace means all namespaces.
func (v *View) ListBefore(ctx context.Context, kind schema.GroupKind, namespace string) (Bodies, error) {
	return v.list(ctx, newListKey(kind, namespace))
}

// ListVersion returns the live objects of a kind in all namespaces, as one version shows them.
func (v *View) ListVersion(ctx context.Context, kind schema.GroupVersionKind) (Bodies, error) {
	key := newListKey(kind.GroupKind(), "")
	key.version = kind.Version
	return v.list(ctx, key)
}

// ListAfter is ListBefore with the changes of the plan.
func (v *View) ListAfter(ctx context.Context, kind schema.GroupKind, namespace string) (Bodies, error) {
	before, err := v.ListBefore(ctx, kind, namespace)
	after := maps.Clone(before)
	for _, c := range v.ListChangesOf(kind, namespace) {
		if c.After == nil {
			delete(after, c.Ref)
		} else {
			after[c.Ref] = c.After
		}
	}
	return after, err
}

// FindLive returns an object as the cluster has it, even if the plan knows it.
func (v *View) FindLive(ctx context.Context, ref object.Ref) (map[string]any, error) {
	return v.find(ctx, newListKey(ref.GroupKind(), ref.Namespace), ref)
}

// FindMetadata is FindLive without the content of the object.
func (v *View) FindMetadata(ctx context.Context, ref object.Ref) (map[string]any, error) {
	key := newListKey(ref.GroupKind(), ref.Namespace)
	key.isMetadata = true
	return v.find(ctx, key, ref)
}

// MayExistAnywhere reports whether any namespace has an object of this kind and name, or can't be read.
func (v *View) MayExistAnywhere(ctx context.Context, ref object.Ref) bool {
	if v.live == nil {
		return false
	}
	ref.Namespace = ""
	found, isListed, err := v.live.ListNamed(ctx, ref, true)
	return len(found) > 0 || !isListed || err != nil
}

// FindBefore is FindLive without a request for an object of the plan.
func (v *View) FindBefore(ctx context.Context, ref object.Ref) (map[string]any, error) {
	body := v.FindKnown(ref)
	if body != nil || v.Creates(ref) {
		return body, nil
	}
	return v.FindLive(ctx, ref)
}

// FindAfter is FindBefore with the changes of the plan.
func (v *View) FindAfter(ctx context.Context, ref object.Ref) (map[string]any, error) {
	c := v.FindChange(ref)
	if c != nil {
		return c.After, nil
	}
	return v.FindBefore(ctx, ref)
}

func (v *View) find(ctx context.Context, key listKey, ref object.Ref) (map[string]any, error) {
	if v.canRead(ref.Namespace) && kinds.MayBeLarge(key.Kind) {
		items, isListed, err := v.live.ListNamed(ctx, ref, key.isMetadata)
		v.noteGap(err)
		switch {
		case err != nil:
			return v.FindKnown(ref), err
		case isListed:
			return toBodies(key.Kind, items).find(ref), nil
		}
	}
	all, err := v.list(ctx, key)
	return all.find(ref), err
}

// canRead is false without a cluster, and for a namespace that doesn't exist yet.
func (v *View) canRead(namespace string) bool {
	return v.live != nil && !v.Creates(object.Ref{Kind: kinds.Namespace.Kind, Name: namespace})
}

func toBodies(kind schema.GroupKind, items []*unstructured.Unstructured) Bodies {
	all := Bodies{}
	for _, item := range items {
		all[object.Ref{Group: kind.Group, Kind: kind.Kind, Namespace: item.GetNamespace(), Name: item.GetName()}] = item.Object
	}
	return all
}

func (all Bodies) find(ref object.Ref) map[string]any {
	if all[ref] == nil {
		ref.Namespace = "" // a reference doesn't say whether its kind has namespaces
	}
	return all[ref]
}

func (v *View) list(ctx context.Context, key listKey) (Bodies, error) {
	found, err := v.lists.Get(key, func() (Bodies, error) {
		items, err := v.request(ctx, key)
		if err != nil {
			found := Bodies{}
			for _, ref := range v.ListKnown(key.Kind, key.Namespace) {
				found[ref] = v.FindKnown(ref)
			}
			return found, err
		}
		return toBodies(key.Kind, items), nil
	})
	v.noteGap(err)
	return found, err
}

func (v *View) request(ctx context.Context, key listKey) ([]*unstructured.Unstructured, error) {
	switch {
	case v.live == nil:
		return nil, ErrNoCluster
	case !v.canRead(key.Namespace):
		return nil, nil
	case key.version != "":
		return v.live.ListVersion(ctx, key.Kind.WithVersion(key.version))
	case key.isOfSettings:
		return v.live.ListPossibleUsers(ctx, key.Namespace, v.listChangedSettings(key.Namespace))
	case key.isMetadata:
		return v.live.ListMetadata(ctx, key.Kind, key.Namespace)
	}
	return v.live.ListKind(ctx, key.Kind, key.Namespace)
}

// IndexByList groups items by the lists that have their objects: that of the namespace, and that of
// all namespaces.
func IndexByList[T any](items []T, readRef func(T) object.Ref) map[links.Scope][]T {
	index := map[links.Scope][]T{}
	for _, item := range items {
		ref := readRef(item)
		everywhere := links.Scope{Kind: ref.GroupKind()}
		home := links.Scope{Kind: ref.GroupKind(), Namespace: ref.Namespace}
		index[everywhere] = append(index[everywhere], item)
		if home != everywhere {
			index[home] = append(index[home], item)
		}
	}
	return index
}
