package rollback

import (
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// Timeline has the revisions of a record, oldest first.
type Timeline []history.Revision

// Judge is the part of a *history.History that chooses among its revisions.
type Judge interface {
	HasRun(r history.Revision) bool
	HaveSameRelease(a, b history.Revision) bool
}

// Current returns the newest revision. It is zero for an empty timeline.
func (t Timeline) Current() history.Revision {
	if len(t) == 0 {
		return history.Revision{}
	}
	return t[len(t)-1]
}

// IsRolledBack reports whether the current revision is a rollback that has succeeded.
func (t Timeline) IsRolledBack() bool {
	return t.Current().RollbackTo > 0 && t.Current().Result == history.Done
}

// ListDestinations returns the revisions before the current one that have run, and that no rollback has left,
// the newest first. If the current one hasn't run, only the last good one is a destination. Otherwise those with the same
// release count as one with it. A rollback that didn't succeed is continued instead.
func (t Timeline) ListDestinations(past Judge) (numbers []int, err error) {
	current := t.Current()
	switch {
	case t.IsRolledBack():
		return nil, fmt.Errorf("revision %d is already a rollback to revision %d: use --to to choose a revision",
			current.Number, current.RollbackTo)
	case current.RollbackTo > 0:
		return []int{current.RollbackTo}, nil
	case len(t) < 2:
		return nil, errors.New("it has no earlier revision")
	}
	repeats := 0
	for _, r := range slices.Backward(t[:len(t)-1]) {
		if t.isLeft(r) || !past.HasRun(r) {
			continue
		}
		if repeats == len(numbers) && past.HaveSameRelease(r, current) {
			repeats++
		}
		numbers = append(numbers, r.Number)
	}
	switch {
	case len(numbers) == 0:
		return nil, fmt.Errorf("every revision before %d has failed or was rolled back: use --to to choose one",
			current.Number)
	case !past.HasRun(current), repeats == len(numbers):
		return numbers[:1], nil
	}
	return numbers[repeats:], nil
}

// isLeft reports whether a rollback has left a revision.
func (t Timeline) isLeft(r history.Revision) bool {
	return slices.ContainsFunc(t, func(later history.Revision) bool {
		return later.RollbackFrom == r.Number && later.RollbackTo != r.Number
	})
}

// FindLastGoodApply returns the newest revision that has succeeded for all objects, and isn't a rollback.
func (t Timeline) FindLastGoodApply() (last history.Revision, found bool) {
	for _, r := range slices.Backward(t) {
		if r.RollbackTo == 0 && r.Result == history.Done {
			return r, true
		}
	}
	return history.Revision{}, false
}

// UpToLastRollback leaves out the revisions after it. Without a rollback, it returns all.
func (t Timeline) UpToLastRollback() Timeline {
	for i, r := range slices.Backward(t) {
		if r.RollbackTo > 0 {
			return t[:i+1]
		}
	}
	return t
}

// FindRolledBack returns the revision with these files that the last rollbacks have undone. ok is false
// without such a revision, or if other files were applied since.
func (t Timeline) FindRolledBack(filesDigest string) (undone history.Revision, ok bool) {
	if t.Current().RollbackTo == 0 || t.Current().FilesDigest == filesDigest {
		return history.Revision{}, false
	}
	for _, r := range slices.Backward(t) {
		if r.Number > t.Current().RollbackTo && r.RollbackTo == 0 && r.FilesDigest == filesDigest {
			return r, true
		}
	}
	return history.Revision{}, false
}

// RestoreRenderings returns the renderings for the record after a rollback. It runs no hooks, so they only
// claim the hooks that the record claims now, and that no unfinished run since then may have replaced.
func (t Timeline) RestoreRenderings(destination history.Revision, rec *state.Record) []state.Rendering {
	out := state.KeepCommonHooks(destination.Settings.Renderings, rec.Renderings)
	for _, r := range slices.Backward(t) {
		if r.Result == history.Done {
			break
		}
		out = state.KeepCommonHooks(out, r.Settings.Renderings)
	}
	return out
}

// listReplacedAfter returns the objects that the runs after a revision have replaced.
func (t Timeline) listReplacedAfter(number int) (refs []object.Ref) {
	for _, r := range t {
		if r.Number > number {
			refs = append(refs, r.Settings.Replaced...)
		}
	}
	return refs
}

// hasHooksAfter reports whether a run after a revision had hooks.
func (t Timeline) hasHooksAfter(number int) bool {
	return slices.ContainsFunc(t, func(r history.Revision) bool {
		return r.Number > number && r.RollbackTo == 0 && !r.Settings.IsRejected && len(r.Settings.Hooks) > 0
	})
}
