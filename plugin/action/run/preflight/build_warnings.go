package preflight

import (
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
)

// ListDuplicates returns the refused objects with the reason. An earlier manifest has the same object
// with different content.
func ListDuplicates(r builder.Result) map[object.Ref]string {
	out := map[object.Ref]string{}
	for _, o := range r.Objects {
		first, ok := r.Claimed[o.Ref()]
		if !ok {
			continue
		}
		as := ""
		theirs := first.Object.GVK().GroupVersion()
		ours := o.GVK().GroupVersion()
		if theirs != ours {
			as = fmt.Sprintf(" as %s instead of %s,", theirs, ours)
		}
		out[o.Ref()] = fmt.Sprintf("manifest %s is earlier in the file and has this object%s with different content (%s, here %s): remove it from one of the two",
			first.Manifest, as, first.Object.Origin, o.Origin)
	}
	return out
}

// ListBuildWarnings returns the warnings of a build that don't depend on the plan.
func ListBuildWarnings(r builder.Result) (findings plan.Findings) {
	for _, w := range r.Warnings {
		if w.Lost == nil {
			findings.Add(plan.NewInputFinding(w).In(r.Manifest))
		}
	}
	return findings
}

// WarnAboutLostObjects reports the objects that the files lose by mistake. That is a warning if the object is
// installed, since the plan then treats it as removed.
func WarnAboutLostObjects(p *plan.Plan, results []builder.Result) (findings plan.Findings) {
	for _, r := range results {
		for _, w := range r.Warnings {
			if w.Lost != nil {
				w.LosesContent = isRemoved(p, *w.Lost)
				findings.Add(plan.NewInputFinding(w).In(r.Manifest))
			}
		}
	}
	return findings
}

func isRemoved(p *plan.Plan, lost object.Ref) bool {
	matches := func(kind, name string) bool { return kind == lost.Kind && name == lost.Name }
	isDeleted := func(o *plan.Object) bool { return o.IsRemovedFromFiles() && matches(o.Ref.Kind, o.Ref.Name) }
	isLeftOver := func(l plan.Leftover) bool { return matches(l.Kind, l.Name) }
	return slices.ContainsFunc(p.Objects, isDeleted) || slices.ContainsFunc(p.Leftover, isLeftOver)
}
