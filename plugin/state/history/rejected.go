package history

import (
	"context"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
)

// Reject stores a failed revision without changes, for a run that the server has rejected before its first write.
// rejected is the number of rejected objects. An empty history stays empty.
func (w *Writer) Reject(ctx context.Context, r Revision, rejected int) error {
	last, exists := w.history.Last()
	if !exists {
		return nil
	}
	r.Result = Failed
	r.Counts = Counts{Failed: rejected}
	r.Drift = nil

	// The objects are still those of the last revision.
	r.Leftover = last.Leftover
	started := r.Settings.Started
	r.Settings = last.Settings
	r.Settings.Started = started
	r.Settings.Replaced = nil
	r.Settings.DroppedSince = time.Time{}
	r.Settings.FailedWith = nil
	r.Settings.Unfinished = Unfinished{}
	r.Settings.IsRejected = true
	entries := w.record.Entries()
	w.history.add(r, entries)
	return w.save(ctx, entries)
}

// ListStarted returns the revisions without those that the server has rejected.
func (h *History) ListStarted() []Revision {
	return slice.Reject(h.Revisions, func(r Revision) bool { return r.Settings.IsRejected })
}
