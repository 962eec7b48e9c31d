package observe

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
)

// look reads objects at one moment. Objects that would share a watch share one list.
type look struct {
	observer *Observer
	pods     *pods.Reader
	counts   map[scopeKey]int
	lists    cluster.Cache[scopeKey, map[types.UID]*unstructured.Unstructured]
}

// prepareLook returns a function that reads all objects side by side. It runs outside the loop.
func (o *Observer) prepareLook(queries []wait.PodQuery) func() wait.Input {
	l := &look{observer: o, pods: o.newPodReader(queries), counts: map[scopeKey]int{}}
	scopes := map[*plan.Object]scopeKey{}
	for _, query := range queries {
		scope := o.tracker.findScopeKey(query.Planned)
		scopes[query.Planned] = scope
		l.counts[scope]++
	}
	return func() wait.Input {
		return wait.Snapshots(cluster.Map(queries, func(query wait.PodQuery) wait.Snapshot {
			sight := l.read(query, scopes[query.Planned])
			sight.IsTemporary = cluster.IsFailedRead(sight.Err)
			return sight
		}))
	}
}

func (l *look) read(query wait.PodQuery, scope scopeKey) wait.Snapshot {
	o := l.observer
	readObject := cluster.ReadAhead(func() (*unstructured.Unstructured, error) { return l.readObject(query, scope) })
	o.listPods(l.pods, query) // fills the reader's cache, which saves a round trip
	live, err := readObject()
	if o.IsMissing(o.ctx, query.Planned, err) {
		return wait.Snapshot{IsMissing: true}
	}
	if err != nil {
		return wait.Snapshot{Err: err}
	}
	if live.GetUID() != query.Live.GetUID() {
		return wait.Snapshot{IsMissing: true}
	}
	query.Live = live
	found := wait.Snapshot{Live: live, Pods: o.listPods(l.pods, query)}
	if found.Pods.IsUnknown || query.IsOperated {
		found.Err = found.Pods.Err
	}
	return found
}

// readObject falls back to a single read. The object may have lost its label, or the user may not list its kind.
func (l *look) readObject(query wait.PodQuery, scope scopeKey) (*unstructured.Unstructured, error) {
	planned := query.Planned
	if l.counts[scope] > 1 {
		all, err := l.list(planned.Mapping, scope)
		live := all[query.Live.GetUID()]
		if err == nil && live != nil {
			return live, nil
		}
	}
	return l.observer.Client.Get(l.observer.ctx, planned.Mapping, planned.Ref.Namespace, planned.Ref.Name)
}

func (l *look) list(m cluster.Mapping, key scopeKey) (map[types.UID]*unstructured.Unstructured, error) {
	return l.lists.Get(key, func() (map[types.UID]*unstructured.Unstructured, error) {
		options := cluster.ListOptions{Namespace: key.namespace, LabelSelector: key.selector}
		items, err := l.observer.Client.List(l.observer.ctx, m, options)
		all := map[types.UID]*unstructured.Unstructured{}
		for _, u := range items {
			all[u.GetUID()] = u
		}
		return all, err
	})
}
