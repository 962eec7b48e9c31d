package effects

import (
	"maps"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// findUnmatchedServices reports the Services that select a Pod template in the old files, and none in
// the new files. A workload that leaves the files doesn't count, because it may run on.
func (w *world) findUnmatchedServices() []finding {
	var services []object.Ref
	before := map[string][]backend{}
	after := map[string][]backend{}
	for _, ref := range sortRefs(w.planned) {
		o := w.planned[ref]
		switch {
		case o.Desired.Body == nil:
		case ref.GroupKind() == kinds.Service && !isMoved(o):
			services = append(services, ref)
		case runsContinuously(ref):
			after[ref.Namespace] = append(after[ref.Namespace], newBackend(kinds.Template(ref, o.Desired.Body)))
			after[ref.Namespace] = append(after[ref.Namespace], listNewBackends(&change{Object: o, after: o.Desired.Body})...)
			old := newBackend(kinds.Template(ref, o.Live))
			old.ready = true
			old.source = w.changed[ref]
			before[ref.Namespace] = append(before[ref.Namespace], old)
		}
	}
	old := map[string]backends{}
	next := map[string]backends{}
	for namespace := range after {
		old[namespace] = newBackends(before[namespace]...)
		next[namespace] = newBackends(after[namespace]...)
	}
	var out []finding
	for _, ref := range services {
		o := w.planned[ref]
		later := next[ref.Namespace]
		served := selectBackends(o.Live, old[ref.Namespace])
		selector := readSelector(o.Desired.Body)
		causes := listCauses(w.changed[ref], served)
		if len(served) == 0 || len(selector) == 0 || len(causes) == 0 || len(later.find(selector)) > 0 {
			continue
		}
		if !addsUnknownLabels(selector, served[0]) && !w.mayOperatorLabel(ref.Namespace, selector, served[0]) {
			out = append(out, warn(ref, "no longer selects a workload of the files: no Pod template has %s",
				findUnmatched(selector, later)).causedBy(causes...))
		}
	}
	return out
}

// addsUnknownLabels reports whether a selector still matches a template, except for labels that the
// template doesn't set. Pods may get such labels at run time.
func addsUnknownLabels(selector labels.Set, template backend) bool {
	known := maps.Clone(selector)
	maps.DeleteFunc(known, func(key, _ string) bool { return !template.labels.Has(key) })
	return len(known) > 0 && len(known) < len(selector) && template.matches(known)
}
