package apply

import (
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// look is the live state of a subject.
type look struct {
	// live is nil if the object is missing or can't be read.
	live      *unstructured.Unstructured
	isMissing bool
	pods      podReport
	// isEarly is set if another look must follow in any case. Only that one reads the Pods.
	isEarly bool
	// err is the failed read of the object, or else of its Pods.
	err error
}

// lookRequest has the facts of a node that a look needs outside the loop.
type lookRequest struct {
	planned *plan.Object
	scope   scopeKey
	pods    podQuery
	isEarly bool
}

// lookReader reads subjects at one moment. Subjects that shared a watch share one list.
type lookReader struct {
	run    *run
	pods   *pods.Reader
	counts map[scopeKey]int
	lists  cluster.Cache[scopeKey, map[types.UID]*unstructured.Unstructured]
}

// prepareLooks returns a function that reads all subjects side by side. It may run outside the loop.
func (r *run) prepareLooks(subjects []*subject) func() []look {
	reader := &lookReader{run: r, counts: map[scopeKey]int{}}
	nodes := make([]*node, len(subjects))
	requests := make([]lookRequest, len(subjects))
	for i, s := range subjects {
		n := s.node
		nodes[i] = n
		requests[i] = lookRequest{planned: n.planned, scope: r.tracker.findScopeKey(n), pods: r.newPodQuery(n)}
		if r.isEarly(s) {
			requests[i].isEarly = true
			requests[i].pods.isSkipped = true
		}
		reader.counts[requests[i].scope]++
	}
	reader.pods = r.newPodReader(nodes)
	return func() []look {
		looks := make([]look, len(requests))
		var reads sync.WaitGroup
		for i, request := range requests {
			reads.Go(func() { looks[i] = reader.read(request) })
		}
		reads.Wait()
		return looks
	}
}

func (l *lookReader) read(request lookRequest) look {
	r := l.run
	var ahead sync.WaitGroup
	ahead.Go(func() { r.lookAtPods(l.pods, request.pods) }) // fills the reader's cache, which saves a round trip
	live, err := l.readObject(request)
	ahead.Wait()
	if r.isMissing(r.work, request.planned, err) {
		return look{isMissing: true}
	}
	if err != nil {
		return look{err: err}
	}
	if live.GetUID() != request.pods.live.GetUID() {
		return look{isMissing: true}
	}
	request.pods.live = live
	found := look{live: live, isEarly: request.isEarly, pods: r.lookAtPods(l.pods, request.pods)}
	if pods.IsListFailure(found.pods.err) || request.pods.isOperated {
		found.err = found.pods.err
	}
	return found
}

// readObject falls back to a single read. The object may have lost its label, or the user may not list its kind.
func (l *lookReader) readObject(request lookRequest) (*unstructured.Unstructured, error) {
	o := request.planned
	if l.counts[request.scope] > 1 {
		all, err := l.list(o.Mapping, request.scope)
		live := all[request.pods.live.GetUID()]
		if err == nil && live != nil {
			return live, nil
		}
	}
	return l.run.exec.Client.Get(l.run.work, o.Mapping, o.Ref.Namespace, o.Ref.Name)
}

func (l *lookReader) list(m cluster.Mapping, key scopeKey) (map[types.UID]*unstructured.Unstructured, error) {
	return l.lists.Get(key, func() (map[types.UID]*unstructured.Unstructured, error) {
		options := cluster.ListOptions{Namespace: key.namespace, LabelSelector: key.selector}
		items, err := l.run.exec.Client.List(l.run.work, m, options)
		all := map[types.UID]*unstructured.Unstructured{}
		for _, u := range items {
			all[u.GetUID()] = u
		}
		return all, err
	})
}
