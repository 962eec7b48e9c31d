package effects

import (
	"context"
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

func newRef(kind schema.GroupKind, namespace, name string) object.Ref {
	return object.Ref{Group: kind.Group, Kind: kind.Kind, Namespace: namespace, Name: name}
}

func sortRefs[T any](all map[object.Ref]T) []object.Ref {
	return slices.SortedFunc(maps.Keys(all), object.CompareRefs)
}

// clusterView is the view of a plan, with what only effects need to know. It is safe for concurrent use.
type clusterView struct {
	*view.View
	cluster    Cluster
	pods       *pods.Reader
	plan       *plan.Plan
	unselected []object.Object
	// hookRuns is Finder.Hooks. hooks has their objects, and lastingHooks those that exist after the run.
	hookRuns            []plan.HookRun
	hooks, lastingHooks view.Bodies
	// comparesFiles, isAtomic, isPreview, isPreviewSet and helmRelease are those of the Finder.
	isPreviewSet                       func(context.Context, string) bool
	comparesFiles, isAtomic, isPreview bool
	helmRelease                        helm.Key

	// The other fields are indexes and caches, so that no check searches the plan for each object.
	omitted map[*plan.Object]bool
	// outgoing has the result of plan.Plan.ListOutgoing, by namespace.
	outgoing func() map[string][]*plan.Object
	// reservedClaims are the claims that a volume of the plan refers to.
	reservedClaims map[object.Ref]bool
	changesPolicy  bool
	creators       *creators
	// widensRole keeps its answers, since each binding of a role asks.
	widensRole map[*view.Change]func() bool
	// changedKeys returns the keys of a ConfigMap or Secret that differ. All checks share the set.
	changedKeys map[*view.Change]func() sets.Set[string]
	*caches
}

// caches are shared by all checks.
type caches struct {
	// needs and budgets are by namespace.
	needs   cluster.Cache[string, map[object.Ref]map[object.Ref][]need]
	budgets cluster.Cache[string, []budget]
}

func newClusterView(f Finder, p *plan.Plan) *clusterView {
	w := &clusterView{
		View:           view.New(f.Pods, p),
		cluster:        f.Cluster,
		pods:           f.Pods,
		plan:           p,
		hookRuns:       f.Hooks,
		hooks:          plan.IndexHooks(f.Hooks),
		lastingHooks:   plan.IndexHooks(slice.Reject(f.Hooks, func(h plan.HookRun) bool { return h.IsLost })),
		comparesFiles:  f.ComparesFiles,
		isAtomic:       f.IsAtomic,
		isPreview:      f.IsPreview,
		isPreviewSet:   f.IsPreviewSet,
		helmRelease:    f.HelmRelease,
		omitted:        map[*plan.Object]bool{},
		reservedClaims: map[object.Ref]bool{},
		widensRole:     map[*view.Change]func() bool{},
		changedKeys:    map[*view.Change]func() sets.Set[string]{},
		unselected:     f.Unselected,
		caches:         &caches{},
	}
	w.buildIndexes()
	return w
}

func (cv *clusterView) buildIndexes() {
	for _, o := range cv.plan.Omitted {
		cv.omitted[o] = true
	}
	for _, c := range cv.ListChanges() {
		reserved := fields.MapAt(c.After, "spec", "claimRef")
		if c.Is(kinds.PersistentVolume) {
			cv.reservedClaims[newRef(kinds.PersistentVolumeClaim, fields.TextAt(reserved, "namespace"), fields.TextAt(reserved, "name"))] = true
		}
		cv.changesPolicy = cv.changesPolicy || isPolicy(c.Ref)
		cv.widensRole[c] = sync.OnceValue(func() bool {
			return len(indexRules(readRules(c.Before)).findUncovered(readRules(c.After))) > 0
		})
		cv.changedKeys[c] = sync.OnceValue(func() sets.Set[string] { return links.FindChangedKeys(c.Before, c.After) })
	}
	cv.outgoing = sync.OnceValue(func() map[string][]*plan.Object {
		index := map[string][]*plan.Object{}
		for _, o := range cv.plan.ListOutgoing() {
			index[o.Ref.Namespace] = append(index[o.Ref.Namespace], o)
		}
		return index
	})
	cv.creators = newCreators(cv)
}

// groupByNamespace returns the sorted namespaces of the selected changes, and the changes in each.
func (cv *clusterView) groupByNamespace(selects func(*view.Change) bool) ([]string, map[string][]*view.Change) {
	groups := map[string][]*view.Change{}
	for _, c := range cv.ListChanges() {
		if selects(c) {
			groups[c.Ref.Namespace] = append(groups[c.Ref.Namespace], c)
		}
	}
	return fields.SortedKeys(groups), groups
}
