package pods

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// maxMentions limits the words of a search. With more, it is cheaper to decode all objects.
const maxMentions = 32

// encodedLister lists objects without decoding them. cluster.Client implements it.
type encodedLister interface {
	ListEncoded(ctx context.Context, m cluster.Mapping, o cluster.ListOptions) ([]cluster.Encoded, error)
}

// ListPossibleUsers returns at least the Pods of a namespace that refer to one of the names. It shares its request
// with List, but doesn't decode the other Pods.
func (r *Reader) ListPossibleUsers(ctx context.Context, namespace string, names []string) ([]*unstructured.Unstructured, error) {
	if len(names) > maxMentions {
		names = nil
	}
	found, err := r.listMentioning(ctx, Mapping(), cluster.ListOptions{Namespace: namespace}, names)
	return found.items, err
}

// request sends a list. It keeps Pods and events encoded, since most of them belong to other applications.
func (r *Reader) request(
	ctx context.Context, m cluster.Mapping, options cluster.ListOptions, words []string,
) ([]*unstructured.Unstructured, error) {
	kind := m.GVK.GroupKind()
	isNumerous := kind == kinds.Pod || kind == kinds.Event
	lister, canList := r.client.(encodedLister)
	if !canList && len(words) > 0 {
		all, err := r.list(ctx, m, options)
		return all.items, err
	}
	if !isNumerous || !canList || options.MetadataOnly {
		return r.client.List(ctx, m, options)
	}
	all, err := r.encoded.Get(listKey{kind: kind, options: options}, func() ([]cluster.Encoded, error) {
		return lister.ListEncoded(ctx, m, options)
	})
	if err != nil {
		return nil, err
	}
	var found []*unstructured.Unstructured
	for _, item := range all {
		isMentioned := func(word string) bool { return item.MayMention(word, options.Namespace) }
		if len(words) > 0 && !slices.ContainsFunc(words, isMentioned) {
			continue
		}
		u, err := item.Decode(m)
		if err != nil {
			return nil, err
		}
		found = append(found, u)
	}
	return found, nil
}
