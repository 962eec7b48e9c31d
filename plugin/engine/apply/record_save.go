package apply

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

const (
	// saveTimeout limits the last save. A webhook may delay each of its writes by 30 seconds.
	saveTimeout = 3 * time.Minute
	// interruptedSaveTimeout limits the last save after an interrupt, since the user is waiting. A
	// failed save loses nothing, because the record names every object before it is written.
	interruptedSaveTimeout = 10 * time.Second
)

// UnsavedError is a record that couldn't be written at the end of a run. The record still names
// the objects that the run was going to write, so the next run continues from there.
type UnsavedError struct {
	Manifest string
	Err      error
}

// Error names the manifest.
func (e *UnsavedError) Error() string {
	return fmt.Sprintf("save the record of manifest %s: %v", e.Manifest, e.Err)
}

// Unwrap returns the error of the save.
func (e *UnsavedError) Unwrap() error { return e.Err }

// save writes the outcome into all records. It returns the manifests whose record couldn't be
// written.
func (r *recorder) save(ctx context.Context, end ending) (unsaved []string, err error) {
	ctx, cancel := newSaveContext(ctx)
	defer cancel()
	r.settleKeptSecrets(ctx, end)
	hasRunFailed := slices.ContainsFunc(r.plan.Manifests, func(m plan.Manifest) bool { return !end.hasSucceeded(m.Name) })
	if !hasRunFailed {
		defer cluster.Start(r.exec.BesideSave)()
	}
	pending := r.prepareSaves(end, hasRunFailed)
	errs := cluster.TryEach(pending, func(_ int, p pendingSave) error {
		return r.exec.Sessions[p.manifest].Save(ctx, p.isComplete, p.metadata)
	})
	var failed []error
	for i, p := range pending {
		if errs[i] != nil {
			unsaved = append(unsaved, p.manifest)
			failed = append(failed, &UnsavedError{Manifest: p.manifest, Err: errs[i]})
			continue
		}
		r.events.send(Event{Type: EventSaved, Manifest: p.manifest})
	}
	return unsaved, errors.Join(failed...)
}

type pendingSave struct {
	manifest   string
	metadata   state.Metadata
	isComplete bool
}

// prepareSaves tells the sessions about failures, and returns the records that have something to write.
func (r *recorder) prepareSaves(end ending, hasRunFailed bool) (pending []pendingSave) {
	for _, m := range r.plan.Manifests {
		session := r.exec.Sessions[m.Name]
		if session == nil {
			continue
		}
		metadata, isComplete := r.metadata(end, m.Name)
		if end.hasFailed(m.Name) || (len(end.failedGates) > 0 && !isComplete) {
			session.Failed()
		}
		if hasRunFailed && end.hasChanged(m) {
			session.NoteFailedChanges()
		}
		if session.Pending(isComplete) {
			pending = append(pending, pendingSave{manifest: m.Name, metadata: metadata, isComplete: isComplete})
		}
	}
	return pending
}

// newSaveContext is the context of the last save, and of a restoration. It ends some time after an interrupt.
func newSaveContext(ctx context.Context) (context.Context, context.CancelFunc) {
	limit := saveTimeout
	if ctx.Err() != nil {
		limit = interruptedSaveTimeout
	}
	saving, stop := context.WithTimeoutCause(context.WithoutCancel(ctx), limit, saveTimeoutError(limit))
	saving, cancel := context.WithCancelCause(saving)
	unhook := context.AfterFunc(ctx, func() {
		select {
		case <-time.After(interruptedSaveTimeout):
			cancel(saveTimeoutError(interruptedSaveTimeout))
		case <-saving.Done():
		}
	})
	return saving, func() {
		unhook()
		cancel(nil)
		stop()
	}
}

func saveTimeoutError(limit time.Duration) error {
	return fmt.Errorf("the server did not accept the write within %s", limit)
}

// metadata returns the sync metadata to record, and whether this run counts as a complete sync.
func (r *recorder) metadata(end ending, manifest string) (state.Metadata, bool) {
	m := r.exec.Metadata
	complete := end.hasSucceeded(manifest) && !r.plan.Partial(manifest)
	if r.exec.IsUndo {
		m = r.exec.EarlierMetadata[manifest]
		return m, complete && !m.LastSyncedAt.IsZero()
	}
	if m.LastSyncedAt.IsZero() {
		m.LastSyncedAt = r.clock.Now()
	}
	return m, complete
}

// restoreEntries puts entries back into a record that is already saved.
func (r *recorder) restoreEntries(ctx context.Context, end ending, manifest string, entries []state.Entry) error {
	session := r.exec.Sessions[manifest]
	for _, e := range entries {
		session.Applied(e)
	}
	metadata, isComplete := r.metadata(end, manifest)
	return session.Save(ctx, isComplete, metadata)
}
