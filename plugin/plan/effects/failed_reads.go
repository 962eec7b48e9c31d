package effects

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// runCheck gives a check its own view of the world, which notes the first failed list and the first forbidden one.
// So both are reported even if the check goes on without the list.
func runCheck(ctx context.Context, shared *world, check effectType) []finding {
	w := *shared
	w.failure = &atomic.Pointer[error]{}
	w.denial = &atomic.Pointer[error]{}
	found := check.find(ctx, &w)
	failure := w.failure.Load()
	if failure != nil && !slices.ContainsFunc(found, func(f finding) bool { return f.hasFailed }) {
		return append(found, w.reportGap(check.name, *failure))
	}
	denial := w.denial.Load()
	if denial != nil && !slices.ContainsFunc(found, func(f finding) bool { return len(f.errs) > 0 }) {
		found = append(found, w.reportGap(check.name, *denial))
	}
	return found
}

// reportGap returns a finding about the whole plan, so the annotation of one object must not accept it.
func (w *world) reportGap(name string, readErr error) finding {
	i := slices.IndexFunc(w.changes, func(c *change) bool { return !slices.Contains(readAccepted(c.Object), name) })
	f := partlyChecked(w.changes[max(i, 0)].Ref, "all effects of type "+name, readErr)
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

func (w *world) noteFailure(err error) {
	if w.cluster == nil {
		return
	}
	switch cluster.JudgeRead(err) {
	case cluster.ReadAnswered:
	case cluster.ReadDenied:
		w.denial.CompareAndSwap(nil, &err)
	case cluster.ReadFailed:
		w.failure.CompareAndSwap(nil, &err)
	}
}

// cannotJudge is like notChecked for a cause that a repeated run would meet again.
func cannotJudge(ref object.Ref, risk string, causeErr error) finding {
	f := notChecked(ref, risk, causeErr)
	f.hasFailed = false
	return f
}
