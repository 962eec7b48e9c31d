package effects

import (
	"maps"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// findUnmatchedServices reports the Services that select a Pod template in the old files, and none in
// the new files. A workload that leaves the files doesn't count, because it may run on.
func (cv *clusterView) findUnmatchedServices() []finding {
	var services []object.Ref
	before := map[string][]view.Backend{}
	after := map[string][]view.Backend{}
	for _, ref := range cv.ListPlanned() {
		o := cv.FindPlanned(ref)
		switch {
		case o.Desired.Body == nil:
		case ref.GroupKind() == kinds.Service && !view.IsMoved(o):
			services = append(services, ref)
		case view.RunsContinuously(ref):
			after[ref.Namespace] = append(after[ref.Namespace], view.NewBackend(kinds.Template(ref, o.Desired.Body)))
			after[ref.Namespace] = append(after[ref.Namespace], view.ListNewBackends(&view.Change{Object: o, After: o.Desired.Body})...)
			old := view.NewBackend(kinds.Template(ref, o.Live))
			old.IsReady = true
			old.Source = cv.FindChange(ref)
			before[ref.Namespace] = append(before[ref.Namespace], old)
		}
	}
	old := map[string]view.Backends{}
	next := map[string]view.Backends{}
	for namespace := range after {
		old[namespace] = view.NewBackends(before[namespace]...)
		next[namespace] = view.NewBackends(after[namespace]...)
	}
	var out []finding
	for _, ref := range services {
		o := cv.FindPlanned(ref)
		later := next[ref.Namespace]
		served := view.SelectBackends(o.Live, old[ref.Namespace])
		selector := view.ReadSelector(o.Desired.Body)
		causes := listCauses(cv.FindChange(ref), served)
		if len(served) == 0 || len(selector) == 0 || len(causes) == 0 || len(later.Find(selector)) > 0 {
			continue
		}
		if !addsUnknownLabels(selector, served[0]) && !cv.mayOperatorLabel(ref.Namespace, selector, served[0]) {
			out = append(out, warn(ref, "no longer selects a workload of the files: no Pod template has %s",
				findUnmatched(selector, later)).causedBy(causes...))
		}
	}
	return out
}

// addsUnknownLabels reports whether a selector still matches a template, except for labels that the
// template doesn't set. Pods may get such labels at run time.
func addsUnknownLabels(selector labels.Set, template view.Backend) bool {
	known := maps.Clone(selector)
	maps.DeleteFunc(known, func(key, _ string) bool { return !template.Labels.Has(key) })
	return len(known) > 0 && len(known) < len(selector) && template.Matches(known)
}
