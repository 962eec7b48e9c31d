package rollback

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// ChooseEnvironment returns the environment of a rollback, or "" for none. given is the value of -e.
func ChooseEnvironment(rec *state.Record, given string) (string, error) {
	switch all := rec.Environments(); {
	case given == "" && len(all) > 1:
		return "", fmt.Errorf("its record has the environments %s: use -e to choose one", strings.Join(all, ", "))
	case given == "" && len(all) == 1:
		return all[0], nil
	}
	return given, nil
}

// Timeline has the revisions of one environment, oldest first.
type Timeline []history.Revision

// NewTimeline selects the revisions of an environment, and those without one. It is empty if neither
// a revision nor the record has that environment, which may be mistyped.
func NewTimeline(all []history.Revision, rec *state.Record, environment string) Timeline {
	isOwn := func(r history.Revision) bool { return r.Environment == environment }
	if environment == "" {
		return all
	}
	if !slices.ContainsFunc(all, isOwn) && !slices.Contains(rec.Environments(), environment) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(all), func(r history.Revision) bool { return r.Environment != "" && !isOwn(r) })
}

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
