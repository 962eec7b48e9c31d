package rollback

import (
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/history"
)

// Timeline has the revisions of a record, oldest first.
type Timeline []history.Revision

// Current returns the newest revision. It is zero for an empty timeline.
func (t Timeline) Current() history.Revision {
	if len(t) == 0 {
		return history.Revision{}
	}
	return t[len(t)-1]
}

// DefaultTarget returns the number of the newest good revision before the current one that no
// rollback has left. A rollback that didn't succeed is continued instead.
func (t Timeline) DefaultTarget() (int, error) {
	current := t.Current()
	switch {
	case current.RollbackTo > 0 && current.Result == history.Done:
		return 0, fmt.Errorf("revision %d is already a rollback to revision %d: use --to to choose a revision", current.Number, current.RollbackTo)
	case current.RollbackTo > 0:
		return current.RollbackTo, nil
	case len(t) < 2:
		return 0, errors.New("it has no earlier revision")
	}
	for _, r := range slices.Backward(t[:len(t)-1]) {
		isLeft := slices.ContainsFunc(t, func(later history.Revision) bool {
			return later.RollbackFrom == r.Number && later.RollbackTo != r.Number
		})
		if r.IsGood() && !isLeft {
			return r.Number, nil
		}
	}
	return 0, fmt.Errorf("every revision before %d has failed or was rolled back: use --to to choose one", current.Number)
}

// CanUndoFailure reports whether the current revision has failed, and objects were written since the
// default target.
func (t Timeline) CanUndoFailure() bool {
	target, err := t.DefaultTarget()
	return err == nil && t.Current().Result == history.Failed && slices.ContainsFunc(t, func(r history.Revision) bool {
		return r.Number > target && r.Counts.Created+r.Counts.Updated+r.Counts.Deleted > 0
	})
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
