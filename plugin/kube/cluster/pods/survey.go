package pods

import (
	"cmp"
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// manyNamespaces is the number of namespaces from which a survey lists the whole cluster.
const manyNamespaces = 6

// NewSurvey returns a Reader for many objects in a number of namespaces. It lists each kind once for each
// namespace, or once for all of them if they are many.
func NewSurvey(c Client, namespaces int) *Reader {
	narrow := NewReader(c)
	narrow.isSurvey = true
	if namespaces < manyNamespaces {
		return narrow
	}
	wide := NewReader(c)
	wide.isSurvey = true
	wide.isWide = true
	wide.narrow = narrow
	return wide
}

// Narrow returns a Reader that never lists the whole cluster in place of a namespace.
func (r *Reader) Narrow() *Reader { return cmp.Or(r.narrow, r) }

// fetch sends the request for a list, unless a list of the whole cluster has its objects.
func (r *Reader) fetch(
	ctx context.Context, m cluster.Mapping, options cluster.ListOptions, words []string,
) ([]*unstructured.Unstructured, error) {
	if !r.isWide || options.Namespace == "" {
		return r.request(ctx, m, options, words)
	}
	everywhere := options
	everywhere.Namespace = ""
	all, err := r.listMentioning(ctx, m, everywhere, words)
	if apierrors.IsForbidden(err) {
		return r.request(ctx, m, options, words)
	}
	return all.byNamespace()[options.Namespace], err
}
