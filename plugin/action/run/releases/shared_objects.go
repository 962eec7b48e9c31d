package releases

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// A chart can have an object both as a hook and as an ordinary object, such as a ServiceAccount that
// its first hook already needs. The hook replaces or deletes that object, so apply writes it again.

// FindSharedObjects returns the desired objects of a manifest that the hooks replace.
func (h EventHooks) FindSharedObjects(current *plan.Plan, manifest string) []*plan.Object {
	var hooks builder.Release
	for _, hook := range helm.HooksAt(h.Hooks, h.Event) {
		hooks.Objects = append(hooks.Objects, hookRef(hook, ""))
	}
	return slice.Filter(current.Objects, func(o *plan.Object) bool {
		return o.Manifest == manifest &&
			!o.IsRemovedFromFiles() &&
			(o.Op == plan.OpNone || o.Op.Writes()) &&
			HasObject(hooks, o.Ref)
	})
}

// markSharedObjects announces the objects that hooks replace, and marks those whose plan is out of
// date after the first hooks.
func markSharedObjects(current *plan.Plan, r Hooked) (decided planner.Decision) {
	for _, event := range []helm.Event{r.before, r.after} {
		for _, o := range (EventHooks{r.Name, r.Hooks, event}).FindSharedObjects(current, r.manifest) {
			if event == r.before {
				decided = append(decided, planner.FollowHook(o))
			}
			decided = append(decided, planner.Remark(plan.Note(plan.TypeHook,
				"manifest %s: %s is also a %s hook, so apply writes it again after the hook",
				r.manifest, o.Ref, event).In(r.manifest).About(o.Ref)))
		}
	}
	return decided
}
