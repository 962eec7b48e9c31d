package rollback

import (
	"errors"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// These errors say why a manifest can't return to its state before a series.
var (
	ErrNeverSucceeded = errors.New("it has no good revision from before the failed runs: omit it, or name it alone with --to")
	ErrRevisionGone   = errors.New("the history no longer has its revision from before the failed runs: " +
		"apply the earlier files, or name it alone with --to")
)

// Series has the histories of the manifests that a series of failed runs may have changed, by manifest. A manifest can
// have a good revision from a run that has failed in another one.
type Series map[string]*history.History

// ListUnread returns the further manifests that the failed runs name.
func (s Series) ListUnread() []string {
	names := sets.New[string]()
	for name := range s {
		for _, r := range s.listFailed(name) {
			names.Insert(r.Settings.FailedWith...)
		}
	}
	return sets.List(names.Difference(sets.KeySet(s)))
}

// HasLastRunFailed reports whether the last run of any of the manifests belongs to the series. Rollbacks don't count,
// so a repeated rollback goes no further.
func (s Series) HasLastRunFailed(manifests []string) bool {
	var last history.Revision
	hasFailed := false
	for _, name := range manifests {
		applies := slice.Filter(s[name].Revisions, func(r history.Revision) bool { return r.RollbackTo == 0 })
		r := Timeline(applies).Current()
		if r.Number > 0 && !isTakeover(r) && !r.StartTime().Before(last.StartTime()) {
			last = r
			hasFailed = s.isInSeries(name, r)
		}
	}
	return hasFailed
}

// Has reports whether the current revision of a manifest belongs to the series.
func (s Series) Has(manifest string) bool { return len(s.listFailed(manifest)) > 0 }

// FindStart returns the revision that a manifest of the series had before it.
func (s Series) FindStart(manifest string) (history.Revision, error) {
	past := s[manifest]
	timeline := Timeline(past.Revisions)
	if unfinished := timeline.Current().RollbackTo; unfinished > 0 {
		return past.Find(unfinished)
	}
	failed := s.listFailed(manifest)
	for _, r := range failed {
		if !r.Settings.DroppedSince.IsZero() && s.isBrokenAfter(manifest, r, r.Settings.DroppedSince) {
			return history.Revision{}, ErrRevisionGone
		}
	}
	for _, r := range slices.Backward(timeline[:len(timeline)-len(failed)]) {
		if (past.HasRun(r) || isTakeover(r)) && !timeline.isLeft(r) {
			return r, nil
		}
	}
	if timeline[0].Number > 1 && slices.ContainsFunc(timeline, past.HasRun) {
		return history.Revision{}, ErrRevisionGone
	}
	return history.Revision{}, ErrNeverSucceeded
}

// listFailed returns the newest revisions of a manifest that belong to the series, the oldest first.
func (s Series) listFailed(manifest string) []history.Revision {
	all := s[manifest].Revisions
	first := len(all)
	for first > 0 && s.isInSeries(manifest, all[first-1]) {
		first--
	}
	return all[first:]
}

func (s Series) isInSeries(manifest string, r history.Revision) bool {
	return s.hasRunFailed(r) && (!r.IsGood() || !s.isBrokenAfter(manifest, r, r.StartTime()))
}

// hasRunFailed also asks the other histories, since the revisions of older versions only have their own result.
func (s Series) hasRunFailed(r history.Revision) bool {
	if r.Number == 0 || isTakeover(r) {
		return false
	}
	isFailedPart := func(other history.Revision) bool { return !other.IsGood() && other.IsSameRun(r) }
	for _, past := range s {
		if slices.ContainsFunc(past.Revisions, isFailedPart) {
			return true
		}
	}
	return r.HasRunFailed()
}

// isBrokenAfter reports whether runs have succeeded in the other manifests of a failed run, so that its changes stay.
// They have either fixed all its failures, or one of them lies between two failed runs of its manifest.
func (s Series) isBrokenAfter(manifest string, failed history.Revision, since time.Time) bool {
	failures := 0
	fixes := 0
	for name, past := range s {
		if name == manifest || !s.tookPart(name, failed) {
			continue
		}
		success := s.findLastSuccess(name)
		hasSucceeded := success.StartTime().After(since)
		if hasSucceeded && s.hasRunFailed(Timeline(past.Revisions).Current()) {
			return true
		}
		if slices.ContainsFunc(past.Revisions, func(r history.Revision) bool { return r.IsGood() && r.IsSameRun(failed) }) {
			continue
		}
		failures++
		if hasSucceeded && success.RollbackTo == 0 {
			fixes++
		}
	}
	return failures > 0 && fixes == failures
}

func (s Series) tookPart(manifest string, run history.Revision) bool {
	return slices.Contains(run.Settings.FailedWith, manifest) || slices.ContainsFunc(s[manifest].Revisions, run.IsSameRun)
}

func (s Series) findLastSuccess(manifest string) history.Revision {
	past := s[manifest]
	for _, r := range slices.Backward(past.Revisions) {
		if !isTakeover(r) && !s.hasRunFailed(r) && past.HasRun(r) {
			return r
		}
	}
	return history.Revision{}
}

// isTakeover reports whether a revision describes objects of Helm or of another manifest, and no run.
func isTakeover(r history.Revision) bool { return r.Imported != "" && r.Imported != history.FromRecord }
