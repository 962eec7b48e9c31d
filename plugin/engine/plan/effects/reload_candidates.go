package effects

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// FindReloads returns the workloads that read settings which a plan may change. A run watches them for a restart.
// Without the right to list Pods and workloads, it only finds those of the plan. With an error, some may be missing.
func (f Finder) FindReloads(ctx context.Context, p *plan.Plan) ([]plan.Reload, error) {
	if !slices.ContainsFunc(p.Objects, isConfigEdit) && !slices.ContainsFunc(p.Objects, mayProduceSettings) {
		return nil, nil
	}
	cv := newClusterView(f, p)
	sources := cv.listReloadSources(ctx)
	var all []plan.Reload
	for _, ref := range sortRefs(sources) {
		reload, err := cv.newReload(ctx, ref, sources[ref])
		if cluster.IsFailedRead(err) {
			return all, err
		}
		if len(reload.Sources) > 0 {
			all = append(all, reload)
		}
	}
	return all, cv.Gaps().Failed
}

// mayProduceSettings reports whether the plan writes a custom resource such as a SealedSecret.
func mayProduceSettings(o *plan.Object) bool {
	return view.IsChange(o) && !o.IsRemovedFromFiles() && o.Ref.Namespace != "" && mayHaveOperator(o.Ref)
}

// listReloadSources returns the objects of the plan whose writes may change the settings of each workload.
func (cv *clusterView) listReloadSources(ctx context.Context) map[object.Ref][]*plan.Object {
	sources := map[object.Ref][]*plan.Object{}
	for ref, configs := range cv.listReloads(ctx) { // an annotation may name settings that no Pod refers to
		for _, c := range configs {
			sources[ref] = append(sources[ref], c.Object)
		}
	}
	_, groups := cv.groupByNamespace(func(c *view.Change) bool { return cv.changesSettings(c) || mayProduceSettings(c.Object) })
	for namespace, changes := range groups {
		known := newProducers(changes)
		for ref, used := range cv.listConfigUsers(ctx, namespace, changes) {
			for _, config := range sortRefs(used) {
				if found := cv.findSources(ctx, config, known); len(found) > 0 {
					sources[ref] = append(sources[ref], found...)
				}
			}
		}
	}
	return sources
}

// producers are the changed custom resources of one namespace.
type producers struct {
	roots  view.Roots
	bodies view.Bodies
	index  creatorIndex
}

func newProducers(changes []*view.Change) producers {
	p := producers{roots: view.NewRoots(), bodies: view.Bodies{}}
	for _, c := range changes {
		if mayProduceSettings(c.Object) {
			p.roots.Add(c.Ref, c.UID, c.Object)
			p.bodies[c.Ref] = c.After
		}
	}
	p.index = newCreatorIndex(p.bodies, nil)
	return p
}

// findSources returns a changed ConfigMap or Secret itself, or else the changed objects that own it.
func (cv *clusterView) findSources(ctx context.Context, config object.Ref, known producers) (found []*plan.Object) {
	if c := cv.FindChange(config); c != nil && cv.changesSettings(c) {
		return append(found, c.Object)
	}
	if len(known.bodies) == 0 {
		return nil
	}
	owners, err := cv.findChangedOwners(ctx, config, known)
	if err == nil && len(owners) > 0 {
		return owners
	}
	// Its owners can't be read, or its operator sets none, as cert-manager does.
	for _, ref := range known.index.findByName(config) {
		if declares(ref, known.bodies[ref], config, false) {
			found = append(found, cv.FindPlanned(ref))
		}
	}
	return found
}

func (cv *clusterView) findChangedOwners(ctx context.Context, config object.Ref, known producers) ([]*plan.Object, error) {
	body, err := cv.FindMetadata(ctx, config)
	if err != nil {
		return nil, err
	}
	owners, _, err := cv.FindRoots(ctx, &unstructured.Unstructured{Object: body}, known.roots, pods.MaxOwners)
	return owners, err
}

// newReload returns no sources for a workload that can't restart. It leaves out the workload's own operator, whose
// report decides.
func (cv *clusterView) newReload(ctx context.Context, ref object.Ref, sources []*plan.Object) (plan.Reload, error) {
	after, err := cv.FindAfter(ctx, ref)
	if err != nil || !canRollOut(after) {
		return plan.Reload{}, err
	}
	m, err := cv.cluster.Mapping(ctx, ref.GroupKind(), "")
	if err != nil {
		return plan.Reload{}, err
	}
	workload := plan.Object{Manifest: sources[0].Manifest, Ref: ref, Mapping: m, Desired: object.Object{Body: after}, Live: after}
	if planned := cv.FindPlanned(ref); planned != nil {
		workload.Live = planned.Live
		workload.Strategy = planned.Strategy
	}
	if workload.HasOnlyMetadata() {
		workload.Live, err = cv.FindLive(ctx, ref)
		if err != nil {
			return plan.Reload{}, err
		}
	}
	operator := metav1.GetControllerOfNoCopy(&unstructured.Unstructured{Object: workload.Live})
	refs := sets.New[object.Ref]()
	for _, source := range sources {
		if operator == nil || operator.UID != source.UID {
			refs.Insert(source.Ref)
		}
	}
	return plan.Reload{
		Workload:    &workload,
		Sources:     sortRefs(refs),
		HasReloader: cv.plan.Rules.HasReloader(workload.Live) || cv.plan.Rules.HasReloader(after),
		WasReady:    cv.plan.WasReady(&workload),
	}, nil
}
