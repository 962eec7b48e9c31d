package history

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// HasRun reports whether a revision is good, and its objects aren't known to have failed.
func (h *History) HasRun(r Revision) bool {
	if !r.IsGood() || !r.Settings.IsAnnounced { // other revisions don't know about readiness
		return r.IsGood()
	}
	isLeftOver := sets.New(r.Leftover...)
	isBad := map[contentID]bool{}
	for _, v := range h.versions {
		if v.IsNeverReady || (r.Result == Partial && h.isFromFailedRun(v)) {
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

func (h *History) isFromFailedRun(v version) bool {
	return slices.ContainsFunc(h.Revisions, func(r Revision) bool { return v.From == runEnd(r.Number) && !r.IsGood() })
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

// Backdate adds objects that move here from another record to the earlier revisions, with their content from
// before the move. A rollback then restores them instead of deleting them. An empty history gets the
// revision r for them.
func (w *Writer) Backdate(r Revision, entries []state.Entry) {
	h := w.history
	if len(h.Revisions) == 0 || len(entries) == 0 {
		w.Import(r, entries)
		return
	}
	since := map[object.Ref]moment{}
	for _, v := range h.versions {
		since[v.ref()] = max(since[v.ref()], cmp.Or(v.To, latest))
	}
	h.learn(entries)
	for _, e := range entries {
		from := since[e.Key.Ref()]
		if from != latest {
			h.versions = append(h.versions, version{contentID: identify(e), From: from})
		}
	}
}
