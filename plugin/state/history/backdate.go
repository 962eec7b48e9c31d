package history

import (
	"cmp"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Backdate adds objects that move here from another record to the earlier revisions, with their content from
// before the move. A rollback then restores them instead of deleting them. An empty history gets the
// revision r for them.
func (w *Writer) Backdate(r Revision, entries []state.Entry) {
	h := w.history
	known := len(h.versions)
	if len(h.Revisions) == 0 || len(entries) == 0 {
		w.Import(r, entries)
	} else {
		h.backdate(entries)
	}
	last, _ := h.Last()
	for i := known; i < len(h.versions); i++ {
		h.versions[i].MovedAfter = last.Number
	}
}

// ListMovedInAfter returns the objects that a revision only has because of Backdate.
func (h *History) ListMovedInAfter(number int) []object.Ref {
	isMovedLater := func(v version) bool { return v.MovedAfter >= number }
	return listRefs(slice.Filter(h.versions.at(runEnd(number)), isMovedLater))
}

// AddTakenOver is like Backdate for objects that had no record. It adds no revision for them, but the run gets one.
func (w *Writer) AddTakenOver(entries []state.Entry) {
	if len(entries) == 0 {
		return
	}
	h := w.history
	known := len(h.versions)
	w.takenOver = h.backdate(entries)
	w.needsRevision = true
	last, _ := h.Last()
	for i := known; i < len(h.versions); i++ {
		h.versions[i].TakenAfter = last.Number
	}
}

// ListTakenAfter returns the objects that a revision only has because of AddTakenOver.
func (h *History) ListTakenAfter(number int) []object.Ref {
	isTakenLater := func(v version) bool { return v.TakenAfter >= number }
	return listRefs(slice.Filter(h.versions.at(runEnd(number)), isTakenLater))
}

// backdate returns the versions that it adds.
func (h *History) backdate(entries []state.Entry) (added []version) {
	since := map[object.Ref]moment{}
	for _, v := range h.versions {
		since[v.ref()] = max(since[v.ref()], cmp.Or(v.To, latest))
	}
	h.learn(entries)
	for _, e := range entries {
		from := since[e.Key.Ref()]
		if from != latest {
			added = append(added, version{contentID: identify(e), From: from})
		}
	}
	h.versions = append(h.versions, added...)
	return added
}

// dropUntaken undoes AddTakenOver for the objects that the run didn't reach. A rollback must not take them over.
func (w *Writer) dropUntaken(entries []state.Entry) {
	now := state.RecordOf(w.history.Manifest, entries)
	untaken := map[contentID]moment{}
	for _, v := range w.takenOver {
		e, _ := now.Find(v.ref())
		if e.ContentHash == "" {
			untaken[v.contentID] = v.From
		}
	}
	w.history.versions = slice.Reject(w.history.versions, func(v version) bool {
		from, ok := untaken[v.contentID]
		return ok && v.From == from
	})
}
