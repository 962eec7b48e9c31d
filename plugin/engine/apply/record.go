package apply

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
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

// writeAhead records every object that the run is going to write, before the first write. So a
// killed run leaves no unknown object. Entries leave a record only with the last save, so an object
// that moves to another manifest is always in one of the two records.
func (r *run) writeAhead(ctx context.Context) error {
	defer cluster.Start(r.exec.BesideWriteAhead)()
	keys := r.keysToWrite()
	err := cluster.ForEach(r.plan.Manifests, func(_ int, m plan.Manifest) error {
		session := r.exec.Sessions[m.Name]
		if session != nil && (len(keys[m.Name]) > 0 || r.exec.Announces) {
			if err := session.WriteAhead(ctx, keys[m.Name]); err != nil {
				return fmt.Errorf("record the objects to be written for manifest %s: %w", m.Name, err)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := r.markKeptSecrets(ctx); err != nil {
		return err
	}
	stuck := r.findUnwritable()
	for _, m := range r.plan.Manifests {
		session := r.exec.Sessions[m.Name]
		if session != nil {
			for _, key := range m.Gone {
				if !stuck[key.Ref()] {
					session.Removed(key)
				}
			}
			for _, e := range m.LeftJobs {
				session.Applied(e)
			}
		}
	}
	return nil
}

// findUnwritable returns the objects that the run won't write. If such an object moves to another manifest,
// its old entry is its only one.
func (r *run) findUnwritable() map[object.Ref]bool {
	out := map[object.Ref]bool{}
	for _, o := range r.plan.Objects {
		if o.Op != plan.OpNone && !o.Op.Writes() {
			out[o.Ref] = true
		}
	}
	return out
}

// keysToWrite lists, by manifest, the objects to write and unchanged ones that are new to their
// record.
func (r *run) keysToWrite() map[string][]state.Key {
	leaving := map[object.Ref]bool{}
	for _, m := range r.plan.Manifests {
		for _, key := range m.Gone {
			leaving[key.Ref()] = true
		}
	}
	keys := map[string][]state.Key{}
	for _, o := range r.plan.Objects {
		writes := o.Op.Writes() && o.Op != plan.OpDelete && !o.Hook.IsRestored
		if writes || o.Ownership.IsNewToRecord || (o.Op == plan.OpNone && !o.Strategy.LeftAlone() && leaving[o.Ref] && !o.Ownership.IsReturned) {
			keys[o.Manifest] = append(keys[o.Manifest], o.Key)
		}
	}
	return keys
}

// save writes the outcome into all records. It returns the manifests whose record couldn't be
// written.
func (r *run) save(ctx context.Context) (unsaved []string, err error) {
	ctx, cancel := newSaveContext(ctx)
	defer cancel()
	r.settleKeptSecrets(ctx)
	hasRunFailed := slices.ContainsFunc(r.plan.Manifests, func(m plan.Manifest) bool { return !r.hasSucceeded(m.Name) })
	if !hasRunFailed {
		defer cluster.Start(r.exec.BesideSave)()
	}
	pending := r.prepareSaves(hasRunFailed)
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
		r.send(Event{Type: EventSaved, Manifest: p.manifest})
	}
	return unsaved, errors.Join(failed...)
}

type pendingSave struct {
	manifest   string
	metadata   state.Metadata
	isComplete bool
}

// prepareSaves tells the sessions about failures, and returns the records that have something to write.
func (r *run) prepareSaves(hasRunFailed bool) (pending []pendingSave) {
	for _, m := range r.plan.Manifests {
		session := r.exec.Sessions[m.Name]
		if session == nil {
			continue
		}
		metadata, isComplete := r.metadata(m.Name)
		if r.hasFailed(m.Name) || (len(r.failedGates) > 0 && !isComplete) {
			session.Failed()
		}
		if hasRunFailed && r.hasChanged(m) {
			session.NoteFailedChanges()
		}
		if session.Pending(isComplete) {
			pending = append(pending, pendingSave{manifest: m.Name, metadata: metadata, isComplete: isComplete})
		}
	}
	return pending
}

// hasChanged reports whether the run has done any of its work on a manifest.
func (r *run) hasChanged(m plan.Manifest) bool {
	isWritten := func(n *node) bool {
		return (n.written || n.mayBeWritten) && n.planned != nil && n.planned.Manifest == m.Name
	}
	return len(m.Gone) > 0 || r.hasSucceeded(m.Name) || slices.ContainsFunc(r.nodes, isWritten)
}

// hasFailed reports whether an object of a manifest has failed.
func (r *run) hasFailed(manifest string) bool {
	return slices.ContainsFunc(r.nodes, func(n *node) bool {
		return n.planned != nil && n.planned.Manifest == manifest && n.outcome == OutcomeFailed
	})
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
func (r *run) metadata(manifest string) (state.Metadata, bool) {
	m := r.exec.Metadata
	complete := r.hasSucceeded(manifest) && !r.plan.Partial(manifest)
	if r.exec.IsUndo {
		m = r.exec.EarlierMetadata[manifest]
		return m, complete && !m.LastSyncedAt.IsZero()
	}
	if m.LastSyncedAt.IsZero() {
		m.LastSyncedAt = r.clock.Now()
	}
	return m, complete
}

// hasSucceeded reports whether every object and gate of a manifest succeeded.
func (r *run) hasSucceeded(manifest string) bool {
	isOwn := sets.New(order.GateBefore(manifest), order.GateWritten(manifest), order.GateBehind(manifest)).Has
	affects := func(f GateError) bool {
		return isOwn(f.Name) || f.Name == order.GateTests || f.Name == order.GateLastTests
	}
	if slices.ContainsFunc(r.failedGates, affects) || slices.ContainsFunc(r.skippedGates, isOwn) {
		return false
	}
	return !slices.ContainsFunc(r.nodes, func(n *node) bool {
		if n.planned == nil || n.planned.Manifest != manifest {
			return false
		}
		return (!n.outcome.isSuccess() && n.outcome != OutcomeKept) || n.interrupted
	}) && !r.interrupted
}

// setEntry sets an entry for the next save.
func (r *run) setEntry(n *node, e *state.Entry) {
	s := r.exec.Sessions[n.planned.Manifest]
	switch {
	case s == nil || e == nil || n.planned.Hook.IsRestored:
	case n.planned.Ownership.IsReturned:
		s.Removed(e.Key)
	default:
		e.Order = n.position
		n.entry = e
		s.Applied(*e)
	}
}

// removeEntry drops the entry of a deleted object with the next save.
func (r *run) removeEntry(n *node) {
	s := r.exec.Sessions[n.planned.Manifest]
	if s == nil {
		return
	}
	s.Removed(n.planned.Key)
	if earlier := n.planned.Past.Earlier; earlier != nil {
		s.Applied(*earlier)
	}
}

// recordLostAnswer counts an update as written, although the server may not have performed it. The next plan finds out.
func (r *run) recordLostAnswer(n *node) {
	n.mayBeWritten = true
	if n.planned.Op != plan.OpUpdate {
		return
	}
	if e := r.newEntry(n.planned, n.planned.Live); e != nil {
		e.InputKey = ""
		r.setEntry(n, e)
	}
}

// recordAwaited records whether the run waits for an object. If the run ends before the object
// is ready, the next run continues to wait.
func (r *run) recordAwaited(n *node, awaited bool) {
	if n.entry != nil && n.entry.Awaited != awaited {
		n.entry.Awaited = awaited
		r.exec.Sessions[n.planned.Manifest].Applied(*n.entry)
	}
}

// recordUnchanged updates the entry of an unchanged object if it differs from the live object.
// That causes no extra write: the manifest has a session only if its record is written anyway.
func (r *run) recordUnchanged(n *node) {
	o := n.planned
	if r.exec.Sessions[o.Manifest] == nil || o.UID == "" || o.Op == plan.OpSkip || o.Strategy.LeftAlone() {
		return
	}
	rec := r.records[o.Manifest]
	if rec != nil {
		e, ok := rec.Find(o.Ref)
		isSameObject := ok && o.Key.Names(e.Key) && e.ContentHash == o.ContentHash && e.UID == string(o.UID) &&
			e.ResourceVersion == o.ResourceVersion
		mayBeAwaited := e.Awaited || n.reload != nil || readiness.HasTTL(o.Desired.Body)
		isSettled := !mayBeAwaited && e.Secrecy == state.HiddenKnown
		if isSameObject && e.InputKey == r.proof(o, o.Live) && isSettled && e.HidesLike(o.Desired.Body, r.exec.Hasher) {
			return
		}
	}
	e := r.newEntry(o, o.Live)
	e.Awaited = o.Past.Awaited
	r.setEntry(n, e)
}

func (r *run) proof(o *plan.Object, live map[string]any) string {
	if r.exec.Planner == nil {
		return ""
	}
	return r.exec.Planner.Proof(o, live)
}

// newWrittenEntry builds the record's entry for an object that was written.
func (r *run) newWrittenEntry(o *plan.Object, answer *unstructured.Unstructured, created bool) *state.Entry {
	e := r.newEntry(o, answer.Object)
	if e != nil && r.exec.Planner != nil {
		e.Admitted = r.exec.Planner.Admitted(o, answer.Object, created)
	}
	return e
}

// newEntry builds the record's entry for a live object; nil if the manifest isn't recorded. An entry
// without a hash counts as an apply with an unknown outcome.
func (r *run) newEntry(o *plan.Object, live map[string]any) *state.Entry {
	if r.exec.Sessions[o.Manifest] == nil {
		return nil
	}
	u := unstructured.Unstructured{Object: live}
	e := &state.Entry{
		Key:             o.Key,
		ContentHash:     o.ContentHash,
		UID:             string(u.GetUID()),
		ResourceVersion: u.GetResourceVersion(),
		InputKey:        r.proof(o, live),
		Admitted:        o.Past.Admitted,
		JobEnd:          findJobEnd(o, &u),
		KeyChanges:      listKeyChanges(r.records[o.Manifest], r.exec.Hasher, o, &u),
	}
	if e.ContentHash == "" {
		e.ContentHash, _ = r.exec.Hasher.Content(o.Desired.Body)
	}
	if body, err := r.exec.Hasher.Keyed(compare.WithoutHistory(o.Desired.Body)); err == nil {
		e.Body = body
		e.Outlines = r.exec.Hasher.Outlines(o.Desired.Body)
		e.Hidden = r.exec.Hasher.Hidden(o.Desired.Body)
	}
	return e
}
