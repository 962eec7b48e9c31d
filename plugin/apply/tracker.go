package apply

import (
	"cmp"
	"context"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

const (
	// manyNamespaces is the minimum number of namespaces for using one cluster-wide watch.
	manyNamespaces = 6
	// manyManifests is the minimum number of written manifests for watching their objects together.
	manyManifests = 10
	// unseenAfter is how long a watch may take to show an object. After that the object is read
	// directly, since it may not exist.
	unseenAfter = 3 * time.Second
	// pollEvery is the time between two reads for a user who may not watch.
	pollEvery = 2 * time.Second
	// maxDenials is how often the server may refuse to show an object before it fails.
	maxDenials = 2
)

// tracker follows the objects that the run waits for. It has one watch for each kind and namespace,
// or for all namespaces, as long as one of its objects is pending.
type tracker struct {
	run      *run
	scopes   map[scopeKey]*scope
	wide     map[schema.GroupVersionResource]bool // kinds to watch in all namespaces at once
	narrow   map[schema.GroupVersionResource]bool // kinds that the user may not watch in all namespaces
	expected map[schema.GroupVersionResource]int  // number of objects not written yet
	copies   map[object.Ref]int                   // number of manifests that have an object
}

// scopeKey selects the objects of one watch.
type scopeKey struct {
	resource  schema.GroupVersionResource
	namespace string // empty: all
	selector  string
}

// scope is one watch with the pending objects that it covers.
type scope struct {
	key     scopeKey
	mapping cluster.Mapping
	pending map[types.NamespacedName]*node
	seen    map[types.NamespacedName]bool // since the watch was opened last
	polls   bool
	cancel  context.CancelFunc
}

func newTracker(r *run) *tracker {
	t := &tracker{
		run:      r,
		scopes:   map[scopeKey]*scope{},
		wide:     map[schema.GroupVersionResource]bool{},
		narrow:   map[schema.GroupVersionResource]bool{},
		expected: map[schema.GroupVersionResource]int{},
		copies:   map[object.Ref]int{},
	}
	namespaces := map[schema.GroupVersionResource]map[string]bool{}
	for _, o := range r.plan.Objects {
		t.copies[o.Ref]++
		if o.Op.Writes() {
			t.expected[o.Mapping.GVR]++
		}
		set := namespaces[o.Mapping.GVR]
		if set == nil {
			set = map[string]bool{}
			namespaces[o.Mapping.GVR] = set
		}
		set[o.Ref.Namespace] = true
		t.wide[o.Mapping.GVR] = len(set) >= manyNamespaces
	}
	return t
}

func (t *tracker) findScopeKey(n *node) scopeKey {
	o := n.planned
	key := scopeKey{
		resource:  o.Mapping.GVR,
		namespace: o.Ref.Namespace,
		selector:  newSelector(o, t.run.exec.Policy.OwnerLabel),
	}
	if len(t.run.exec.Sessions) >= manyManifests && t.copies[o.Ref] == 1 { // a scope has one node for each name
		key.selector, _, _ = strings.Cut(key.selector, "=")
	}
	if t.wide[key.resource] && !t.narrow[key.resource] {
		key.namespace = ""
	}
	return key
}

// newSelector limits a watch to the objects of this manifest, by the label that each of them
// was just given, or by Policy.OwnerLabel.
func newSelector(o *plan.Object, ownerLabel string) string {
	key := cmp.Or(ownerLabel, state.PartOfLabel)
	body := o.Send
	if body == nil && ownerLabel != "" {
		body = o.Live
	}
	value := (&unstructured.Unstructured{Object: body}).GetLabels()[key]
	if value != "" {
		return key + "=" + value
	}
	return ""
}

func trackedName(n *node) types.NamespacedName {
	return types.NamespacedName{Namespace: n.planned.Ref.Namespace, Name: n.planned.Ref.Name}
}

// add starts following an object.
func (t *tracker) add(n *node) {
	t.markArrived(n)
	key := t.findScopeKey(n)
	s := t.scopes[key]
	if s == nil {
		s = &scope{
			key:     key,
			mapping: n.planned.Mapping,
			pending: map[types.NamespacedName]*node{},
			seen:    map[types.NamespacedName]bool{},
		}
		t.scopes[key] = s
		t.open(s)
	}
	s.pending[trackedName(n)] = n
	delete(s.seen, trackedName(n))
	t.run.schedule(unseenAfter, func() { t.readUnseen(s, n) })
}

// drop stops following an object. The last one of a scope closes its watch.
func (t *tracker) drop(n *node) {
	if n.planned == nil {
		return
	}
	t.markArrived(n)
	key := t.findScopeKey(n)
	s := t.scopes[key]
	if s == nil || s.pending[trackedName(n)] != n {
		return
	}
	delete(s.pending, trackedName(n))
	if len(s.pending) == 0 && t.expected[key.resource] == 0 {
		s.cancel()
		delete(t.scopes, key)
	}
}

// markArrived notes that an object is now pending, or never will be. A watch stays open while more
// objects of its kind are expected.
func (t *tracker) markArrived(n *node) {
	o := n.shown
	if !n.arrived && o.Op.Writes() {
		n.arrived = true
		t.expected[o.Mapping.GVR]--
	}
}

// handleEvent handles one event of a watch.
func (t *tracker) handleEvent(s *scope, u *unstructured.Unstructured, deleted bool) {
	name := types.NamespacedName{Namespace: u.GetNamespace(), Name: u.GetName()}
	n := s.pending[name]
	switch {
	case n == nil:
	case deleted && n.uid != "" && u.GetUID() != n.uid:
		// The watch lags behind: it reports an earlier object of the same name.
	case deleted && s.key.selector != "":
		t.readNow(n) // the object may have lost only the label
	case deleted:
		t.run.handleMissing(n)
	default:
		s.seen[name] = true
		t.run.observe(n, u)
	}
}

// handleRestart handles a restarted watch. The watch omits objects that were deleted while it was
// closed, so the tracker reads unseen objects directly.
func (t *tracker) handleRestart(s *scope) {
	clear(s.seen)
	for _, n := range s.pending {
		t.run.schedule(unseenAfter, func() { t.readUnseen(s, n) })
	}
}

func (t *tracker) readUnseen(s *scope, n *node) {
	if s.pending[trackedName(n)] == n && !s.seen[trackedName(n)] && !s.polls {
		t.readNow(n)
		t.run.schedule(10*unseenAfter, func() { t.readUnseen(s, n) })
	}
}

// readNow reads one object without waiting for the watch.
func (t *tracker) readNow(n *node) {
	o := n.planned
	go t.readAndPost(n, o)
}

// readAndPost reads an object outside the loop and posts the result.
func (t *tracker) readAndPost(n *node, o *plan.Object) {
	r := t.run
	u, err := r.exec.Client.Get(r.work, o.Mapping, o.Ref.Namespace, o.Ref.Name)
	missing := r.isMissing(r.work, o, err)
	r.post(func() { t.handleAnswer(n, u, err, missing) })
}

func (t *tracker) handleAnswer(n *node, u *unstructured.Unstructured, err error, missing bool) {
	switch {
	case err == nil:
		t.run.observe(n, u)
	case missing:
		t.run.handleMissing(n)
	case apierrors.IsForbidden(err), apierrors.IsUnauthorized(err):
		t.handleForbiddenRead(n, err)
	}
}

// handleForbiddenRead handles an object that the user may not read. The second denial fails the object, since a
// timeout would hide the reason. The first denial may be caused by a renewal of the credentials.
func (t *tracker) handleForbiddenRead(n *node, err error) {
	if n.phase != phaseWaiting {
		return
	}
	n.denials++
	if n.denials < maxDenials {
		t.run.schedule(unseenAfter, func() {
			if n.phase == phaseWaiting {
				t.readNow(n)
			}
		})
		return
	}
	t.run.failUnseen(n, t.run.explainError(n, "can't read the object while waiting: ", err))
}

// readAll reads every pending object of a scope whose watch is refused.
func (t *tracker) readAll(s *scope) {
	for _, n := range s.pending {
		if n.denials == 0 {
			t.readNow(n)
		}
	}
}

// handleForbiddenWatch handles a watch that the user may not open. A watch across namespaces falls back to one
// watch per namespace. Any other watch falls back to polling.
func (t *tracker) handleForbiddenWatch(s *scope) {
	if s.key.namespace == "" && s.mapping.Namespaced {
		t.narrow[s.key.resource] = true
		delete(t.scopes, s.key)
		for _, n := range s.pending {
			t.add(n)
		}
		return
	}
	s.polls = true
	t.poll(s)
}

// poll reads every pending object, one after the other, and repeats that.
func (t *tracker) poll(s *scope) {
	var nodes []*node
	for _, n := range s.pending {
		nodes = append(nodes, n)
	}
	r := t.run
	go func() {
		for _, n := range nodes {
			t.readAndPost(n, n.planned)
		}
		r.post(func() {
			if len(s.pending) > 0 || t.expected[s.key.resource] > 0 {
				r.schedule(pollEvery, func() { t.poll(s) })
				return
			}
			delete(t.scopes, s.key)
		})
	}()
}

// open starts the watch of a scope.
func (t *tracker) open(s *scope) {
	ctx, cancel := context.WithCancel(t.run.work)
	s.cancel = cancel
	go t.follow(ctx, s, s.mapping, s.key)
}

// follow posts the watch events of a scope to the loop until ctx ends.
func (t *tracker) follow(ctx context.Context, s *scope, m cluster.Mapping, key scopeKey) {
	options := cluster.ListOptions{Namespace: key.namespace, LabelSelector: key.selector}
	for change, err := range cluster.Rewatch(ctx, t.run.exec.Client, t.run.clock, m, options) {
		switch {
		case apierrors.IsForbidden(err), apierrors.IsMethodNotSupported(err):
			t.run.post(func() { t.handleForbiddenWatch(s) })
			return
		case apierrors.IsUnauthorized(err):
			t.run.post(func() { t.readAll(s) })
		case err != nil: // Rewatch retries
		case change.Type == cluster.Restarted:
			t.run.post(func() { t.handleRestart(s) })
		default:
			t.run.post(func() { t.handleEvent(s, change.Object, change.Type == cluster.Deleted) })
		}
	}
}
