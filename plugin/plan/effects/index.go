package effects

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// indexByList groups items by the lists that have their objects: that of the namespace, and that of
// all namespaces.
func indexByList[T any](items []T, readRef func(T) object.Ref) map[listKey][]T {
	index := map[listKey][]T{}
	for _, item := range items {
		ref := readRef(item)
		everywhere := listKey{kind: ref.GroupKind()}
		home := listKey{kind: ref.GroupKind(), namespace: ref.Namespace}
		index[everywhere] = append(index[everywhere], item)
		if home != everywhere {
			index[home] = append(index[home], item)
		}
	}
	return index
}

// reader is a Pod with its references to one object.
type reader struct {
	pod
	references []links.Link
}

// listReaders returns the Pods that refer to an object.
func (w *world) listReaders(ctx context.Context, used object.Ref) ([]reader, error) {
	index, err := w.readers.Get(used.Namespace, func() (map[object.Ref][]reader, error) {
		pods, err := w.listPods(ctx, used.Namespace)
		index := map[object.Ref][]reader{}
		for _, p := range pods {
			byObject := map[object.Ref][]links.Link{}
			for _, l := range links.FindInPod(p.body) {
				byObject[l.Target] = append(byObject[l.Target], l)
			}
			for ref, references := range byObject {
				index[ref] = append(index[ref], reader{p, references})
			}
		}
		return index, err
	})
	return index[used], err
}
