package effects

import (
	"context"
	"slices"
	"sync/atomic"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// runCheck gives a check its own view of the world, which notes the first failed list. So a failure is reported
// even if the check goes on without the list.
func runCheck(ctx context.Context, shared *world, find search) []finding {
	w := *shared
	w.failure = &atomic.Pointer[error]{}
	found := find(ctx, &w)
	failure := w.failure.Load()
	if failure == nil || slices.ContainsFunc(found, func(f finding) bool { return f.hasFailed }) {
		return found
	}
	return append(found, notChecked(w.changes[0].Ref, "all effects of this type", *failure))
}

func (w *world) noteFailure(err error) {
	if w.cluster != nil && cluster.IsFailedRead(err) {
		w.failure.CompareAndSwap(nil, &err)
	}
}

// cannotJudge is like notChecked for a cause that a repeated run would meet again.
func cannotJudge(ref object.Ref, risk string, cause error) finding {
	f := notChecked(ref, risk, cause)
	f.hasFailed = false
	return f
}
