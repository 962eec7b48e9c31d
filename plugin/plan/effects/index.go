package effects

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// indexByList groups items by the lists that have their objects: that of the namespace, and that of
// all namespaces.
func indexByList[T any](items []T, readRef func(T) object.Ref) map[listKey][]T {
	index := map[listKey][]T{}
	for _, item := range items {
		ref := readRef(item)
		everywhere, home := listKey{kind: ref.GroupKind()}, listKey{kind: ref.GroupKind(), namespace: ref.Namespace}
		if index[everywhere] = append(index[everywhere], item); home != everywhere {
			index[home] = append(index[home], item)
		}
	}
	return index
}

// reader is a Pod with its references to one object.
type reader struct {
	pod
	references []kinds.Reference
}

// listReaders returns the Pods that refer to an object.
func (w *world) listReaders(ctx context.Context, used object.Ref) ([]reader, error) {
	index, err := w.readers.Get(used.Namespace, func() (map[object.Ref][]reader, error) {
		pods, err := w.listPods(ctx, used.Namespace)
		index := map[object.Ref][]reader{}
		for _, p := range pods {
			byObject := map[object.Ref][]kinds.Reference{}
			for _, r := range kinds.References(fields.MapAt(p.body, "spec")) {
				ref := object.Ref{Kind: r.Kind, Namespace: used.Namespace, Name: r.Name}
				byObject[ref] = append(byObject[ref], r)
			}
			for ref, references := range byObject {
				index[ref] = append(index[ref], reader{p, references})
			}
		}
		return index, err
	})
	return index[used], err
}
