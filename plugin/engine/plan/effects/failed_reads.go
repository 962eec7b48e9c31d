package effects

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// runCheck reports the first failed list of a check, or else the first forbidden one, even if the check goes on
// without the list.
func runCheck(ctx context.Context, shared *clusterView, check effectType) []finding {
	w := *shared
	w.View = shared.Fork()
	found := check.find(ctx, &w)
	gaps := w.Gaps()
	switch {
	case len(w.ListChanges()) == 0: // only hooks run, and their check reports its own errors
	case gaps.Failed != nil && !slices.ContainsFunc(found, func(f finding) bool { return f.hasFailed }):
		return append(found, w.reportGap(check.name, gaps.Failed))
	case gaps.Forbidden != nil && !slices.ContainsFunc(found, func(f finding) bool { return len(f.errs) > 0 }):
		return append(found, w.reportGap(check.name, gaps.Forbidden))
	}
	return found
}

// reportGap returns a finding about the whole plan, so the annotation of one object must not accept it.
func (cv *clusterView) reportGap(name string, readErr error) finding {
	i := slices.IndexFunc(cv.ListChanges(), func(c *view.Change) bool { return !slices.Contains(readAccepted(c.Object), name) })
	f := partlyChecked(cv.ListChanges()[max(i, 0)].Ref, "all effects of type "+name, readErr)
	f.isGap = true
	return f
}

// dropRepeatedDenials leaves out a result of reportGap if another finding names the same missing right.
func dropRepeatedDenials(results [][]finding, actor plan.Actor) {
	isNamed := map[string]bool{}
	for _, f := range slices.Concat(results...) {
		for _, err := range f.errs {
			if err != nil && !f.isGap {
				isNamed[describeErrors(actor, []error{err})] = true
			}
		}
	}
	for i := range results {
		results[i] = slices.DeleteFunc(results[i], func(f finding) bool {
			return f.isGap && f.isOptional && isNamed[describeErrors(actor, f.errs)]
		})
	}
}

// partlyChecked is like notChecked for a check that has judged the readable objects. A missing right stops no run.
func partlyChecked(ref object.Ref, risk string, readErr error) finding {
	f := notChecked(ref, risk, readErr)
	f.isOptional = !f.hasFailed
	return f
}

// cannotJudge is like notChecked for a cause that a repeated run would meet again.
func cannotJudge(ref object.Ref, risk string, causeErr error) finding {
	f := notChecked(ref, risk, causeErr)
	f.hasFailed = false
	return f
}
