package releases

import (
	"cmp"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// ListHookRuns returns the hooks that run around a plan. Those of one release are in their order.
func (s Set) ListHookRuns(current *plan.Plan) (runs []plan.HookRun) {
	for _, r := range s.ToHook(current) {
		result, _ := s.findResult(r.manifest)
		for _, h := range r.ListRuns(cmp.Or(result.DefaultNamespace, r.RunNamespace)) {
			strategy, err := rules.StrategyOf(h.Object.Body)
			h.IsDetached = err == nil && strategy.NoWait // the hook itself reports an invalid annotation
			runs = append(runs, h)
		}
	}
	return runs
}

// ListRuns returns the hooks of both events in their order. namespace is that of objects without one.
func (r Hooked) ListRuns(namespace string) (runs []plan.HookRun) {
	for _, event := range []helm.Event{r.before, r.after} {
		for _, h := range r.hooksAt(event) {
			ref := hookRef(h, namespace)
			if links.IsClusterScoped(ref.GroupKind()) {
				ref.Namespace = ""
			}
			runs = append(runs, plan.HookRun{
				Hook:     h,
				Ref:      ref,
				Manifest: r.manifest,
				Release:  r.Name,
				Event:    event,
				IsLost:   h.Deletes(helm.OnSuccess),
			})
		}
	}
	return runs
}

// VisitHooks calls a function once for each hook that the releases run, until it fails.
func VisitHooks(hooked []Hooked, visit func(manifest, release string, h helm.Hook) error) error {
	for _, r := range hooked {
		for _, h := range r.Hooks {
			if !h.On(r.before) && !h.On(r.after) {
				continue
			}
			if err := visit(r.manifest, r.Name, h); err != nil {
				return err
			}
		}
	}
	return nil
}
