package pods

import (
	"context"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// kindLister lists the kinds of a cluster. cluster.Client implements it.
type kindLister interface {
	NamespacedKinds(ctx context.Context) (all []cluster.Mapping, isComplete bool, err error)
}

// ListAllKinds returns the kinds that have namespaces. isComplete is false if an API group is unavailable.
func (r *Reader) ListAllKinds(ctx context.Context) (all []schema.GroupKind, isComplete bool, err error) {
	lister, canList := r.client.(kindLister)
	if !canList {
		return nil, false, nil
	}
	served, isComplete, err := lister.NamespacedKinds(ctx)
	for _, m := range served {
		all = append(all, m.GVK.GroupKind())
	}
	return all, isComplete, err
}

// ListEventKinds returns the kinds in a namespace whose events may be about trouble. Operators also report trouble
// in normal events, so any event counts for a custom kind.
func (r *Reader) ListEventKinds(ctx context.Context, namespace string) ([]schema.GroupKind, error) {
	return r.eventKinds.Get(namespace, func() ([]schema.GroupKind, error) {
		events, err := r.listEvents(ctx, cluster.ListOptions{Namespace: namespace, FieldSelector: unusualEvents})
		found := sets.New[schema.GroupKind]()
		for _, e := range events.items {
			kind := object.GVKOf(fields.MapAt(e.Object, "involvedObject")).GroupKind()
			mayBeTrouble := !kinds.IsBuiltIn(kind.Group) || readiness.EventOf(e.Object).IsWarning()
			if mayBeTrouble && readiness.NeedsStatus(kind) {
				found.Insert(kind)
			}
		}
		return found.UnsortedList(), err
	})
}
