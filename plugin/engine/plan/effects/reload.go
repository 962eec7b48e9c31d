package effects

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

func isConfigEdit(o *plan.Object) bool {
	return view.IsSetting(o.Ref) && (o.Op == plan.OpUpdate || o.Op == plan.OpReplace)
}

// findReloads announces the restarts, unless the plan restarts the workload itself.
func findReloads(ctx context.Context, cv *clusterView) (out []finding) {
	found := cv.listReloads(ctx)
	for _, ref := range sortRefs(found) {
		if cv.FindChange(ref).EndsAllPods() {
			continue
		}
		configs := found[ref]
		var names []string
		for _, c := range configs {
			names = append(names, c.Ref.Kind+" "+c.Ref.Name)
		}
		out = append(out, inform(ref, "may restart its Pods: a reloader watches %s", wording.List(names, maxNames)).causedBy(configs...))
	}
	return out
}

func (cv *clusterView) changesSettings(c *view.Change) bool {
	return isConfigEdit(c.Object) && len(cv.changedKeys[c]()) > 0
}

// listReloads returns the changes for which each workload asks Stakater's Reloader or Wave for a restart.
func (cv *clusterView) listReloads(ctx context.Context) map[object.Ref][]*view.Change {
	found := map[object.Ref][]*view.Change{}
	_, groups := cv.groupByNamespace(cv.changesSettings)
	for namespace, configs := range groups {
		for ref, used := range cv.listConfigUsers(ctx, namespace, configs) {
			isUsed := func(c *view.Change) bool { return used.Has(c.Ref) }
			if cv.FindPlanned(ref) == nil && !slices.ContainsFunc(configs, isUsed) {
				continue
			}
			body, err := cv.FindAfter(ctx, ref)
			if err != nil || !canRollOut(body) { // runCheck reports a failed read
				continue
			}
			annotations := cv.readReloader(ref, body)
			if len(annotations) == 0 {
				continue
			}
			watched := slice.Filter(configs, func(c *view.Change) bool { return annotations.Watches(c.Ref, c.After, isUsed(c)) })
			if len(watched) > 0 {
				found[ref] = watched
			}
		}
	}
	return found
}

// listConfigUsers returns the ConfigMaps and Secrets that each workload with rollouts reads. If the Pods can't be
// listed, it only has the workloads of the plan, and the view has a gap. It may lack workloads that the changes
// can't affect.
func (cv *clusterView) listConfigUsers(ctx context.Context, namespace string, changes []*view.Change) map[object.Ref]sets.Set[object.Ref] {
	users := map[object.Ref]sets.Set[object.Ref]{}
	add := func(workload, holder object.Ref, body map[string]any) {
		if kinds.FindWorkload(workload.GroupKind()).RollsOut {
			users[workload] = sets.New(links.ListTargets(holder, body, links.Link.IsSetting)...).Union(users[workload])
		}
	}
	for _, ref := range cv.ListKnownWorkloads(namespace) {
		add(ref, ref, cv.FindKnown(ref))
	}
	listPods := cv.ListSettingUsers
	if slices.ContainsFunc(changes, func(c *view.Change) bool { return mayProduceSettings(c.Object) }) {
		listPods = cv.ListPods // the names of those settings are unknown
	}
	running, err := listPods(ctx, namespace, view.Active)
	if err != nil {
		return users
	}
	for _, pod := range running {
		add(pod.Owner, pod.Ref, pod.Object)
	}
	return users
}

func canRollOut(workload map[string]any) bool {
	return workload != nil && !kinds.IsIdle(workload) && plan.FollowsTemplate(workload)
}

func (cv *clusterView) readReloader(ref object.Ref, body map[string]any) plan.Reloader {
	planned := cv.FindPlanned(ref)
	if planned != nil && cv.FindChange(ref) == nil { // body may come from the files
		return plan.ReadReloader(kinds.Template(ref, body), body, planned.Live)
	}
	return plan.ReadReloader(kinds.Template(ref, body), body)
}
