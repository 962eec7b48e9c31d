package history

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// HasRun reports whether a revision is good, and its objects aren't known to have failed.
func (h *History) HasRun(r Revision) bool {
	if !r.IsGood() || !r.Settings.IsAnnounced { // other revisions don't know about readiness
		return r.IsGood()
	}
	isLeftOver := sets.New(r.Leftover...)
	isBad := map[contentID]bool{}
	for _, v := range h.versions {
		isJob := v.ref().GroupKind() == kinds.Job // a rollback leaves a failed one in the record
		if !isJob && (v.IsNeverReady || (r.Result == Partial && h.isFromFailedRun(v))) {
			isBad[v.contentID] = true
		}
	}
	return len(isBad) == 0 || !slices.ContainsFunc(h.versions, func(v version) bool {
		return v.existsAt(runEnd(r.Number)) &&
			isBad[v.contentID] &&
			!isLeftOver.Has(v.ref()) &&
			(v.IsNeverReady || !h.hasSucceededWith(v.contentID))
	})
}

// HaveSameRelease reports whether two revisions have the same objects and hooks. The later one may have overwritten drift,
// or restarted Pods.
func (h *History) HaveSameRelease(a, b Revision) bool {
	hasSameHooks := func(x, y state.Rendering) bool {
		if x.Hooks == nil || y.Hooks == nil {
			return x.Inputs == y.Inputs
		}
		return x.Inputs == y.Inputs || sets.New(x.Hooks.Hashes...).Equal(sets.New(y.Hooks.Hashes...))
	}
	return countChanges(h.versions.at(runEnd(a.Number)), h.versions.at(runEnd(b.Number))) == Counts{} &&
		sets.New(a.Leftover...).Equal(sets.New(b.Leftover...)) &&
		slices.EqualFunc(a.Settings.Renderings, b.Settings.Renderings, hasSameHooks)
}

func (h *History) isFromFailedRun(v version) bool {
	i := slices.IndexFunc(h.Revisions, func(r Revision) bool { return v.From <= runEnd(r.Number) })
	switch {
	case i < 0:
		return false
	case v.From < runStart(h.Revisions[i].Number): // its revision was dropped before an older one
		return i > 0
	}
	return v.From == runEnd(h.Revisions[i].Number) && !h.Revisions[i].IsGood()
}

// hasSucceededWith reports whether a run has succeeded that had selected a content.
func (h *History) hasSucceededWith(id contentID) bool {
	return slices.ContainsFunc(h.versions, func(v version) bool { return v.contentID == id && h.isConfirmed(v) })
}

func (h *History) isConfirmed(v version) bool {
	return !v.IsNeverReady && slices.ContainsFunc(h.Revisions, func(r Revision) bool {
		return (r.Result == Done && v.existsAt(runEnd(r.Number))) || (r.Result == Partial && v.From == runEnd(r.Number))
	})
}

// HasHad reports whether any revision has an object.
func (h *History) HasHad(ref object.Ref) bool {
	return slices.ContainsFunc(h.versions, func(v version) bool {
		return strings.HasSuffix(v.Key, "/"+ref.Name) && v.ref() == ref
	})
}

// NoteReadiness notes what a run has seen of the current contents of objects. A content that has failed to
// become ready keeps that mark until it is seen ready, unless an earlier run has succeeded with it.
func (w *Writer) NoteReadiness(observe func(object.Ref) (isReady, hasFailed bool)) {
	h := w.history
	isNeverReady := map[contentID]bool{}
	confirmed := map[contentID]bool{}
	for _, v := range h.versions {
		isNeverReady[v.contentID] = isNeverReady[v.contentID] || v.IsNeverReady
		confirmed[v.contentID] = confirmed[v.contentID] || h.isConfirmed(v)
	}
	for _, v := range h.versions.at(latest) {
		isReady, hasFailed := observe(v.ref())
		isNeverReady[v.contentID] = !isReady && (isNeverReady[v.contentID] || (hasFailed && !confirmed[v.contentID]))
	}
	for i, v := range h.versions {
		h.versions[i].IsNeverReady = isNeverReady[v.contentID]
	}
}

// HasNeverReady reports whether NoteReadiness has a mark to remove.
func (h *History) HasNeverReady() bool {
	return slices.ContainsFunc(h.versions, func(v version) bool { return v.IsNeverReady })
}

// FindRestored returns the last good revision, if the runs after it have failed and left its objects in the record.
// CustomResourceDefinitions don't count, since no rollback restores them.
func (h *History) FindRestored() (Revision, bool) {
	started := h.ListStarted()
	if len(started) == 0 || !h.isUndone(started[len(started)-1]) {
		return Revision{}, false
	}
	for _, r := range slices.Backward(started) {
		if r.IsGood() {
			return r, h.HasRun(r) && h.isRecorded(r)
		}
	}
	return Revision{}, false
}

// isUndone reports whether a run has failed, and has either written nothing or begun to roll back.
func (h *History) isUndone(r Revision) bool {
	if r.Result != Failed {
		return r.Result == RolledBack
	}
	hasWritten := r.Counts.Created+r.Counts.Updated+r.Counts.Deleted > 0
	laterChanges := countChanges(h.versions.at(runEnd(r.Number)), h.versions.at(latest))
	return !hasWritten || laterChanges != Counts{}
}

// isRecorded reports whether the record has the objects of a revision, and no further one that has failed.
func (h *History) isRecorded(r Revision) bool {
	leftover := sets.New(r.Leftover...)
	isIgnored := func(v version) bool { // no rollback restores a definition or a Job
		return leftover.Has(v.ref()) || kinds.IsDefinition(v.ref()) || v.ref().GroupKind() == kinds.Job
	}
	then := slice.Reject(h.versions.at(runEnd(r.Number)), isIgnored)
	now := slice.Reject(h.versions.at(latest), isIgnored)
	changes := countChanges(then, now)
	hasFailed := slices.ContainsFunc(now, func(v version) bool { return v.IsNeverReady })
	return changes.Updated+changes.Deleted == 0 && !hasFailed
}

// SplitAtLastRollback returns positions in a list of revisions. left has those that the last rollback has left, the newest
// first: the last good release, and the failed runs and rollbacks after it. A run that --atomic has undone has left nothing.
// since has the rollback, and the good revisions after it. Both are empty unless the installation has had a rollback.
func SplitAtLastRollback(all []Revision) (left, since []int) {
	at := len(all) - 1
	for at >= 0 && all[at].RollbackTo == 0 {
		if all[at].Operation == state.OperationDestroy && all[at].Result != Partial {
			return nil, nil
		}
		at--
	}
	if at < 0 {
		return nil, nil
	}
	for i := at - 1; i >= 0 && all[i].Number > all[at].RollbackTo; i-- {
		if all[i].Result != RolledBack {
			left = append(left, i)
		}
		if all[i].Result == Done && all[i].RollbackTo == 0 {
			break
		}
	}
	for i := at; i < len(all); i++ {
		if i == at || all[i].IsGood() {
			since = append(since, i)
		}
	}
	return left, since
}
