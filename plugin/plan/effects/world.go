package effects

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

func newRef(kind schema.GroupKind, namespace, name string) object.Ref {
	return object.Ref{Group: kind.Group, Kind: kind.Kind, Namespace: namespace, Name: name}
}

// errNoCluster is the result of each request of a Finder without a cluster.
var errNoCluster = errors.New("no cluster")

// change is an object that the plan writes. before is nil for a creation, and after for a deletion.
type change struct {
	*plan.Object
	before, after map[string]any
	// widensRole keeps its answer, since each binding of a role asks.
	widensRole func() bool
	// changedKeys returns the keys of a ConfigMap or Secret that differ. All checks share the set.
	changedKeys func() sets.Set[string]
}

func (c *change) is(oneOf ...schema.GroupKind) bool { return slices.Contains(oneOf, c.Ref.GroupKind()) }

// isEdit reports whether the object exists before and after the plan.
func (c *change) isEdit() bool { return c.before != nil && c.after != nil }

func (c *change) differsAt(keys ...string) bool {
	return !object.Equal(object.Field(c.before, keys...), object.Field(c.after, keys...))
}

// differsInPod is differsAt for a field in the spec of a workload's Pods.
func (c *change) differsInPod(keys ...string) bool {
	return kinds.IsWorkload(c.Ref) &&
		c.isEdit() &&
		c.differsAt(slices.Concat(kinds.TemplatePath(c.Ref), []string{"spec"}, keys)...)
}

func isChange(o *plan.Object) bool {
	return o.Op == plan.OpCreate ||
		o.Op == plan.OpReplace ||
		o.Op == plan.OpDelete ||
		(o.Op == plan.OpUpdate && len(o.Differences) > 0)
}

// isMoved reports whether a comparison of files has paired an object with one of another namespace.
func isMoved(o *plan.Object) bool {
	return slices.ContainsFunc(o.Differences, func(d plan.Difference) bool { return d.Under("metadata.namespace") })
}

func newChange(o *plan.Object) *change {
	c := &change{Object: o, before: object.FoldStringData(o.Live), after: o.PredictResult()}
	c.widensRole = sync.OnceValue(func() bool {
		return len(indexRules(readRules(c.before)).findUncovered(readRules(c.after))) > 0
	})
	c.changedKeys = sync.OnceValue(func() sets.Set[string] { return findChangedKeys(c) })
	if kinds.IsWorkload(o.Ref) && isMoved(o) { // Pods and volumes don't follow it
		c.before = nil
	}
	return c
}

// bodies are objects by their identity.
type bodies map[object.Ref]map[string]any

func sortRefs[T any](all map[object.Ref]T) []object.Ref {
	return slices.SortedFunc(maps.Keys(all), object.CompareRefs)
}

// world is the cluster before and after a plan. It is safe for concurrent use.
type world struct {
	cluster    Cluster
	pods       *pods.Reader
	plan       *plan.Plan
	hooks      bodies
	unselected []object.Object
	// comparesFiles is Finder.ComparesFiles.
	comparesFiles bool
	// changes are in the order of the plan.
	changes []*change
	changed map[object.Ref]*change
	// planned also has the unchanged and omitted objects.
	planned map[object.Ref]*plan.Object
	// known has the objects of planned that exist. For an unchanged object whose metadata proved
	// that, it has the desired body.
	known bodies

	omitted map[*plan.Object]bool

	// The other fields are indexes and caches, so that no check searches the plan for each object.
	changesByList map[listKey][]*change
	knownByList   func() map[listKey][]object.Ref
	// knownWorkloads are by namespace.
	knownWorkloads func() map[string][]object.Ref
	// workloadChanges has the workloads that run continuously, by namespace.
	workloadChanges map[string][]*change
	// outgoing has the result of plan.Plan.ListOutgoing, by namespace.
	outgoing func() map[string][]*plan.Object
	// reservedClaims are the claims that a volume of the plan refers to.
	reservedClaims map[object.Ref]bool
	changesPolicy  bool
	creators       *creators
	*caches
	// failure is the first failed list of one check, and denial is the first forbidden one.
	failure, denial *atomic.Pointer[error]
}

// caches are shared by all checks.
type caches struct {
	lists cluster.Cache[listKey, bodies]
	// readers, users and budgets are by namespace.
	readers cluster.Cache[string, map[object.Ref][]reader]
	users   cluster.Cache[string, map[object.Ref]map[object.Ref][]need]
	budgets cluster.Cache[string, []budget]
}

type listKey struct {
	kind               schema.GroupKind
	version, namespace string
}

// identityFields counts apiVersion, kind and metadata.
const identityFields = 3

func newWorld(f Finder, p *plan.Plan) *world {
	w := &world{
		cluster:        f.Cluster,
		pods:           f.Pods,
		plan:           p,
		hooks:          f.Hooks,
		comparesFiles:  f.ComparesFiles,
		changed:        map[object.Ref]*change{},
		planned:        map[object.Ref]*plan.Object{},
		known:          bodies{},
		omitted:        map[*plan.Object]bool{},
		reservedClaims: map[object.Ref]bool{},
		unselected:     f.Unselected,
		caches:         &caches{},
		denial:         &atomic.Pointer[error]{},
		failure:        &atomic.Pointer[error]{},
	}
	for _, o := range slices.Concat(p.HookDeletions, p.Omitted, p.Objects) {
		w.planned[o.Ref] = o
		hasOnlyMetadata := len(o.Live) <= identityFields
		switch {
		case o.Live == nil:
		case o.Op == plan.OpNone && hasOnlyMetadata && !o.IsRemovedFromFiles():
			w.known[o.Ref] = object.FoldStringData(o.Desired.Body)
		default:
			w.known[o.Ref] = o.Live
		}
	}
	for _, o := range slices.Concat(p.HookDeletions, p.Objects) {
		if isChange(o) {
			w.changed[o.Ref] = newChange(o)
			w.changes = append(w.changes, w.changed[o.Ref])
		}
	}
	w.buildIndexes()
	return w
}

func (w *world) buildIndexes() {
	for _, o := range w.plan.Omitted {
		w.omitted[o] = true
	}
	for _, c := range w.changes {
		reserved := fields.MapAt(c.after, "spec", "claimRef")
		if c.is(kinds.PersistentVolume) {
			w.reservedClaims[newRef(kinds.PersistentVolumeClaim, fields.TextAt(reserved, "namespace"), fields.TextAt(reserved, "name"))] = true
		}
		w.changesPolicy = w.changesPolicy || isPolicy(c.Ref)
	}
	w.changesByList = indexByList(w.changes, func(c *change) object.Ref { return c.Ref })
	w.knownByList = sync.OnceValue(func() map[listKey][]object.Ref {
		return indexByList(slices.Collect(maps.Keys(w.known)), func(ref object.Ref) object.Ref { return ref })
	})
	w.knownWorkloads = sync.OnceValue(func() map[string][]object.Ref {
		index := map[string][]object.Ref{}
		for ref := range w.known {
			if kinds.IsWorkload(ref) {
				index[ref.Namespace] = append(index[ref.Namespace], ref)
			}
		}
		return index
	})
	_, w.workloadChanges = w.groupByNamespace(func(c *change) bool { return runsContinuously(c.Ref) })
	w.outgoing = sync.OnceValue(func() map[string][]*plan.Object {
		index := map[string][]*plan.Object{}
		for _, o := range w.plan.ListOutgoing() {
			index[o.Ref.Namespace] = append(index[o.Ref.Namespace], o)
		}
		return index
	})
	w.creators = newCreators(w)
}

// listBefore returns the live objects of a kind. An empty namespace means all namespaces. With an
// error, it returns the objects that the plan knows. The caller must not change the result.
func (w *world) listBefore(ctx context.Context, kind schema.GroupKind, namespace string) (bodies, error) {
	return w.listVersion(ctx, listKey{kind: kind, namespace: namespace})
}

func (w *world) listVersion(ctx context.Context, key listKey) (bodies, error) {
	found, err := w.lists.Get(key, func() (bodies, error) {
		found, err := w.request(ctx, key)
		if err != nil {
			found = bodies{}
			for _, ref := range w.knownByList()[listKey{kind: key.kind, namespace: key.namespace}] {
				found[ref] = w.known[ref]
			}
		}
		return found, err
	})
	w.noteFailure(err)
	return found, err
}

func (w *world) request(ctx context.Context, key listKey) (bodies, error) {
	if w.cluster == nil {
		return nil, errNoCluster
	}
	found := bodies{}
	if w.creates(newRef(kinds.Namespace, "", key.namespace)) {
		return found, nil
	}
	items, err := w.listItems(ctx, key)
	for _, item := range items {
		found[newRef(key.kind, item.GetNamespace(), item.GetName())] = item.Object
	}
	return found, err
}

func (w *world) listItems(ctx context.Context, key listKey) ([]*unstructured.Unstructured, error) {
	if key.version == "" {
		return w.pods.ListKind(ctx, key.kind, key.namespace)
	}
	m, err := w.cluster.Mapping(ctx, key.kind, key.version)
	if err != nil {
		return nil, err
	}
	return w.cluster.List(ctx, m, cluster.ListOptions{Namespace: key.namespace})
}

// listAfter is listBefore with the changes of the plan.
func (w *world) listAfter(ctx context.Context, kind schema.GroupKind, namespace string) (bodies, error) {
	before, err := w.listBefore(ctx, kind, namespace)
	after := maps.Clone(before)
	for _, c := range w.changesByList[listKey{kind: kind, namespace: namespace}] {
		if c.after == nil {
			delete(after, c.Ref)
		} else {
			after[c.Ref] = c.after
		}
	}
	return after, err
}

// findBefore returns a live object, or nil if it doesn't exist. An object of the plan needs no request.
func (w *world) findBefore(ctx context.Context, ref object.Ref) (map[string]any, error) {
	body := w.known[ref]
	if body != nil || w.creates(ref) {
		return body, nil
	}
	all, err := w.listBefore(ctx, ref.GroupKind(), ref.Namespace)
	return all[ref], err
}

// findAfter is findBefore with the changes of the plan.
func (w *world) findAfter(ctx context.Context, ref object.Ref) (map[string]any, error) {
	c := w.changed[ref]
	if c != nil {
		return c.after, nil
	}
	return w.findBefore(ctx, ref)
}

func (w *world) creates(ref object.Ref) bool {
	c := w.changed[ref]
	return c != nil && c.before == nil
}

func (w *world) deletes(ref object.Ref) bool {
	c := w.changed[ref]
	return c != nil && c.after == nil
}

// groupByNamespace returns the sorted namespaces of the selected changes, and the changes in each.
func (w *world) groupByNamespace(selects func(*change) bool) ([]string, map[string][]*change) {
	groups := map[string][]*change{}
	for _, c := range w.changes {
		if selects(c) {
			groups[c.Ref.Namespace] = append(groups[c.Ref.Namespace], c)
		}
	}
	return fields.SortedKeys(groups), groups
}
