package history

import (
	"context"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Reject stores a failed revision without changes, for a run that the server has rejected before its first write.
// rejected is the number of rejected objects. An empty history stays empty.
func (w *Writer) Reject(ctx context.Context, r Revision, rejected int) error {
	if len(w.history.Revisions) == 0 {
		return nil
	}
	r.Result = Failed
	r.Counts = Counts{Failed: rejected}
	entries := w.record.Entries()
	w.history.addUnstarted(r, entries)
	return w.save(ctx, entries)
}

// addUnstarted adds the revision of a run that has ended before its first write. The objects and the settings are
// still those of the last revision.
func (h *History) addUnstarted(r Revision, entries []state.Entry) {
	last, _ := h.Last()
	r.Drift = nil
	r.Leftover = last.Leftover
	started := r.Settings.Started
	r.Settings = last.Settings
	r.Settings.Started = started
	r.Settings.Replaced = nil
	r.Settings.DroppedSince = time.Time{}
	r.Settings.FailedWith = nil
	r.Settings.Unfinished = Unfinished{}
	r.Settings.IsRejected = true
	h.add(r, entries)
}

// ListStarted returns the revisions without those whose run ended before its first write.
func (h *History) ListStarted() []Revision {
	return slice.Reject(h.Revisions, func(r Revision) bool { return r.Settings.IsRejected })
}
