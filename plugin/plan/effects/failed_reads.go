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
func runCheck(ctx context.Context, shared *world, check effectType) []finding {
	w := *shared
	w.failure = &atomic.Pointer[error]{}
	found := check.find(ctx, &w)
	failure := w.failure.Load()
	if failure == nil || slices.ContainsFunc(found, func(f finding) bool { return f.hasFailed }) {
		return found
	}
	// The finding is about the whole plan, so the annotation of one object must not accept it.
	i := slices.IndexFunc(w.changes, func(c *change) bool {
		return !slices.Contains(readAccepted(c.Object), check.name)
	})
	return append(found, notChecked(w.changes[max(i, 0)].Ref, "all effects of this type", *failure))
}

func (w *world) noteFailure(err error) {
	if w.cluster != nil && cluster.IsFailedRead(err) {
		w.failure.CompareAndSwap(nil, &err)
	}
}

// cannotJudge is like notChecked for a cause that a repeated run would meet again.
func cannotJudge(ref object.Ref, risk string, causeErr error) finding {
	f := notChecked(ref, risk, causeErr)
	f.hasFailed = false
	return f
}
