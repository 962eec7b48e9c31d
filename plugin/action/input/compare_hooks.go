package input

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// listComparedEvents returns all events except that of tests.
func listComparedEvents() []helm.Event {
	return []helm.Event{
		helm.PreInstall, helm.PostInstall, helm.PreUpgrade, helm.PostUpgrade,
		helm.PreDelete, helm.PostDelete, helm.PreRollback, helm.PostRollback,
	}
}

// addHooks adds the hooks of a manifest's charts, each as it is rendered for its event.
func (s *side) addHooks(ctx context.Context, r builder.Result) error {
	for _, event := range listComparedEvents() {
		for _, hook := range listHooksAt(r.Releases, event) {
			alone := []builder.Result{{Objects: []object.Object{hook.Object}}}
			placed, err := builder.Finish(ctx, alone, builder.Builtin{}, r.DefaultNamespace)
			if err != nil {
				return err
			}
			o := placed[0].Objects[0]
			s.hooks[event] = append(s.hooks[event], o)
			s.manifests[o.Ref()] = cmp.Or(s.manifests[o.Ref()], r.Manifest)
		}
	}
	return nil
}

func listHooksAt(releases []builder.Release, event helm.Event) (all []helm.Hook) {
	isUpgrade := event == helm.PreUpgrade || event == helm.PostUpgrade
	for _, r := range releases {
		hooks := r.Hooks
		if isUpgrade && r.UpgradeHooks != nil {
			hooks = r.UpgradeHooks
		}
		all = append(all, helm.HooksAt(hooks, event)...)
	}
	return all
}

// compareHooks compares the hooks of each event, since a name may stand for several hooks and for an ordinary object.
// A hook with the same change at several events is listed once.
func compareHooks(desired, old side, pairs planner.Pairs) (all []*plan.Object) {
	for _, event := range listComparedEvents() {
		after := splitNamesakes(desired.hooks[event])
		before := splitNamesakes(old.hooks[event])
		for n := range max(len(after), len(before)) {
			for _, o := range pairs.Against(after[n], before[n], nil, nil).Objects {
				i := slices.IndexFunc(all, func(other *plan.Object) bool { return isSameChange(o, other) })
				if i < 0 {
					i = len(all)
					all = append(all, o)
				}
				all[i] = withEvents(*all[i], string(event))
			}
		}
	}
	return joinChangedEvents(all)
}

// joinChangedEvents lists a hook that gains or loses an event as one update, without a creation or a deletion.
func joinChangedEvents(all []*plan.Object) []*plan.Object {
	isShown := sets.New[*plan.Object]()
	for _, o := range all {
		i := slices.IndexFunc(all, func(update *plan.Object) bool { return isShownBy(o, update) })
		if i >= 0 {
			isShown.Insert(o)
		}
		if i >= 0 && o.Op == plan.OpCreate {
			all[i] = withEvents(*all[i], o.Hook.Events...)
		}
	}
	return slice.Reject(all, isShown.Has)
}

func withEvents(o plan.Object, events ...string) *plan.Object {
	o.Hook.Events = slices.Compact(slices.Concat(o.Hook.Events, events))
	return &o
}

// isShownBy reports whether an update of a hook's events explains its creation or deletion at one event.
func isShownBy(o, update *plan.Object) bool {
	events := object.Path{"metadata", "annotations", helm.HookAnnotation}
	if update.Op != plan.OpUpdate || object.Equal(events.In(update.Diff.Before), events.In(update.Diff.After)) {
		return false
	}
	if o.Op == plan.OpCreate {
		return object.Equal(o.Diff.After, update.Diff.After)
	}
	return o.Op == plan.OpDelete && object.Equal(o.Diff.Before, update.Diff.Before)
}

// dropNamesakes returns a plan with one object of each name, which the search for effects needs. The first
// object that stays in the files wins. Hooks follow the ordinary objects in p.
func dropNamesakes(p *plan.Plan) *plan.Plan {
	chosen := map[object.Ref]*plan.Object{}
	for _, o := range p.Objects {
		first := chosen[o.Ref]
		if first == nil || (first.IsRemovedFromFiles() && !o.IsRemovedFromFiles()) {
			chosen[o.Ref] = o
		}
	}
	unique := *p
	unique.Objects = slice.Filter(p.Objects, func(o *plan.Object) bool { return chosen[o.Ref] == o })
	return &unique
}

// splitNamesakes groups objects by the number of earlier ones with the same name.
func splitNamesakes(objects []object.Object) map[int][]object.Object {
	groups := map[int][]object.Object{}
	seen := map[object.Ref]int{}
	for _, o := range objects {
		n := seen[o.Ref()]
		groups[n] = append(groups[n], o)
		seen[o.Ref()]++
	}
	return groups
}

func isSameChange(a, b *plan.Object) bool {
	if a.Ref != b.Ref || a.Op != b.Op {
		return false
	}
	if a.Op == plan.OpCreate {
		return object.Equal(a.Diff.After, b.Diff.After)
	}
	return slices.EqualFunc(a.Differences, b.Differences, func(x, y plan.Difference) bool {
		return x.Path == y.Path && object.Equal(x.Live, y.Live) && object.Equal(x.Desired, y.Desired)
	})
}
