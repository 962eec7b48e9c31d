package rollback

import (
	"errors"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// These errors say why a manifest can't return to its state before a series.
var (
	ErrNeverSucceeded = errors.New("it has no good revision from before the failed runs: omit it, or name it alone with --to")
	ErrRevisionGone   = errors.New("the history no longer has its revision from before the failed runs: " +
		"apply the earlier files, or name it alone with --to")
)

// Series has the consecutive failed runs at the end of several histories. A manifest can have a good revision from a run
// that has failed in another one.
type Series struct {
	index runIndex
	// revisions has the newest revisions of each manifest that belong to the series, the oldest first.
	revisions map[string][]history.Revision
}

// NewSeries finds the series. The histories must not change afterwards.
func NewSeries(histories Histories) *Series {
	s := &Series{index: newRunIndex(histories), revisions: map[string][]history.Revision{}}
	for name, past := range histories {
		first := len(past.Revisions)
		for first > 0 && s.index.isInSeries(name, past.Revisions[first-1]) {
			first--
		}
		s.revisions[name] = past.Revisions[first:]
	}
	return s
}

func (s *Series) history(manifest string) *history.History { return s.index.histories[manifest] }

// ListUnread returns the further manifests that the failed runs name.
func (s *Series) ListUnread() []string {
	names := sets.New[string]()
	for _, revisions := range s.revisions {
		for _, r := range revisions {
			names.Insert(r.Settings.FailedWith...)
		}
	}
	return sets.List(names.Difference(sets.KeySet(s.revisions)))
}

// HasLastRunFailed reports whether the last run of any of the manifests belongs to the series. Rollbacks don't count,
// so a repeated rollback goes no further.
func (s *Series) HasLastRunFailed(manifests []string) bool {
	return s.index.isInSeries(s.index.findLastRun(manifests))
}

// Has reports whether the current revision of a manifest belongs to the series.
func (s *Series) Has(manifest string) bool { return len(s.revisions[manifest]) > 0 }

// HasFailedIn reports whether the last apply of one of the manifests has failed in that manifest itself. After a
// rollback, that apply only counts while another of the manifests still has its changes.
func (s *Series) HasFailedIn(manifests []string) bool {
	open := sets.New[history.RunID]()
	for _, name := range manifests {
		for _, r := range s.revisions[name] {
			open.Insert(r.RunID())
		}
	}
	return slices.ContainsFunc(manifests, func(name string) bool {
		last := s.index.findLastApply(name)
		return last.Number > 0 && !last.IsGood() && open.Has(last.RunID())
	})
}

// ListFailed returns the manifests in which the last run of the given ones has failed.
func (s *Series) ListFailed(manifests []string) []string {
	_, last := s.index.findLastRun(manifests)
	others := sets.List(s.index.listParticipants(last).Difference(s.index.runs[last.RunID()].good))
	failed := slice.Filter(others, func(name string) bool { return s.history(name) == nil || !s.index.findLastApply(name).IsGood() })
	if len(failed) == 0 { // a manifest without changes gets no revision for its failure
		return others
	}
	return failed
}

// LimitToLastRun returns the series that begins with the last run of the manifests.
func (s *Series) LimitToLastRun(manifests []string) *Series {
	_, last := s.index.findLastRun(manifests)
	limited := &Series{index: s.index, revisions: map[string][]history.Revision{}}
	for name, revisions := range s.revisions {
		limited.revisions[name] = slice.Reject(revisions, func(r history.Revision) bool { return r.StartTime().Before(last.StartTime()) })
	}
	return limited
}

// FindStart returns the revision that a manifest of the series had before it.
func (s *Series) FindStart(manifest string) (history.Revision, error) {
	past := s.history(manifest)
	timeline := Timeline(past.Revisions)
	if unfinished := timeline.Current().RollbackTo; unfinished > 0 {
		return past.Find(unfinished)
	}
	failed := s.revisions[manifest]
	for _, r := range failed {
		if !r.Settings.DroppedSince.IsZero() && s.index.isBrokenAfter(manifest, r, r.Settings.DroppedSince) {
			return history.Revision{}, ErrRevisionGone
		}
	}
	for _, r := range slices.Backward(timeline[:len(timeline)-len(failed)]) {
		if (past.HasRun(r) || r.IsTakeover()) && !timeline.isLeft(r) {
			return r, nil
		}
	}
	if timeline[0].Number > 1 && slices.ContainsFunc(timeline, past.HasRun) {
		return history.Revision{}, ErrRevisionGone
	}
	return history.Revision{}, ErrNeverSucceeded
}
