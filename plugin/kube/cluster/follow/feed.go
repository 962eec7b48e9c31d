package follow

import (
	"context"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// feed is one watch with its listeners.
type feed struct {
	query  Query
	users  int // guarded by the pool
	cancel context.CancelFunc
	done   chan struct{}

	mu      sync.Mutex
	objects map[object.Ref]map[string]any
	members map[*Following]bool
	listed  bool
	err     error // error of the last list or watch; nil once one succeeds
}

func newFeed(q Query, cancel context.CancelFunc) *feed {
	return &feed{
		query:   q,
		cancel:  cancel,
		done:    make(chan struct{}),
		objects: map[object.Ref]map[string]any{},
		members: map[*Following]bool{},
	}
}

// run watches the objects until the context ends.
func (f *feed) run(ctx context.Context, c cluster.ListWatcher, clk clock.Clock) {
	defer close(f.done)
	if clk == nil {
		clk = clock.RealClock{}
	}
	for change, err := range cluster.Follow(ctx, c, clk, f.query.Mapping, f.query.options()) {
		f.handleFailure(err)
		switch {
		case err != nil: // Following.Err returns it
		case change.Type == cluster.Listed:
			f.replace(change.Objects)
		case change.Type == cluster.Deleted:
			f.remove(change.Object.Object)
		default:
			f.set(change.Object.Object)
		}
	}
}

// join adds a Following. If the objects are known, the Following gets them first.
func (f *feed) join(m *Following) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.members[m] = true
	if f.listed {
		m.put(func(in *inbox) { in.reset(f.all()) })
	}
}

func (f *feed) drop(m *Following) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.members, m)
}

// all lists the objects, sorted by reference.
func (f *feed) all() []map[string]any {
	refs := make([]object.Ref, 0, len(f.objects))
	for ref := range f.objects {
		refs = append(refs, ref)
	}
	slices.SortFunc(refs, object.CompareRefs)
	bodies := make([]map[string]any, len(refs))
	for i, ref := range refs {
		bodies[i] = f.objects[ref]
	}
	return bodies
}

// changeInboxes changes the inbox of each member.
func (f *feed) changeInboxes(change func(*inbox)) {
	for m := range f.members {
		m.put(change)
	}
}

// set stores the new state of an object.
func (f *feed) set(body map[string]any) {
	f.mu.Lock()
	defer f.mu.Unlock()
	ref := object.RefOf(body)
	body = f.query.trim(body)
	f.objects[ref] = body
	f.changeInboxes(func(in *inbox) { in.set(ref, body) })
}

func (f *feed) remove(body map[string]any) {
	f.mu.Lock()
	defer f.mu.Unlock()
	ref := object.RefOf(body)
	delete(f.objects, ref)
	f.changeInboxes(func(in *inbox) { in.remove(ref) })
}

// replace stores a complete list of objects.
func (f *feed) replace(listed []*unstructured.Unstructured) {
	objects := make(map[object.Ref]map[string]any, len(listed))
	for _, u := range listed {
		objects[object.RefOf(u.Object)] = f.query.trim(u.Object)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.objects = objects
	f.listed = true
	bodies := f.all()
	f.changeInboxes(func(in *inbox) { in.reset(bodies) })
}

func (f *feed) handleFailure(err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.err = err
}

func (f *feed) lastError() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.err
}
