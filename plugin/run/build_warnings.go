package run

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// noteBuildWarnings adds the warnings of a build that don't depend on the plan.
func (ws *workspace) noteBuildWarnings(r build.Result) {
	for _, w := range r.Warnings {
		if w.Lost == nil {
			ws.remarks.Add(plan.NewInputFinding(w).In(r.Manifest))
		}
	}
}

// warnAboutLostObjects reports the objects that the files lose by mistake. That is a warning if the object is
// installed, since the plan then treats it as removed.
func warnAboutLostObjects(p *plan.Plan, results []build.Result) {
	for _, r := range results {
		for _, w := range r.Warnings {
			if w.Lost != nil {
				w.LosesContent = isRemoved(p, *w.Lost)
				p.Findings.Add(plan.NewInputFinding(w).In(r.Manifest))
			}
		}
	}
}

func isRemoved(p *plan.Plan, lost object.Ref) bool {
	matches := func(kind, name string) bool { return kind == lost.Kind && name == lost.Name }
	isDeleted := func(o *plan.Object) bool { return o.IsRemovedFromFiles() && matches(o.Ref.Kind, o.Ref.Name) }
	isLeftOver := func(l plan.Leftover) bool { return matches(l.Kind, l.Name) }
	return slices.ContainsFunc(p.Objects, isDeleted) || slices.ContainsFunc(p.Leftover, isLeftOver)
}
