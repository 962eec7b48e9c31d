package history

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// LockedRecord is the part of *state.Session that a Writer uses.
type LockedRecord interface {
	// Record returns the record from before the run, and Entries its current entries.
	Record() *state.Record
	Entries() []state.Entry
	// Hold fails if the lock may be lost.
	Hold(ctx context.Context) error
}

// Marks are the hasher and the objects of a build. The earlier revisions hide the places that it hides. A run without
// files only has the hasher's key.
type Marks struct {
	Hasher  mask.Hasher
	Desired []object.Object
}

// Options are the options of a Writer.
type Options struct {
	Marks
	// MaxRevisions replaces the stored limit, unless it is 0.
	MaxRevisions int
}

// Writer changes the history of a locked record during one run.
type Writer struct {
	// WasDamaged is set if the stored history couldn't be read, and the Writer starts a new one.
	WasDamaged bool

	history *History
	secret  *secret
	record  LockedRecord
	// number is the revision of the run, or 0.
	number int
	// needsRevision is set if the last revision had an object that had failed, or if the run takes an object over.
	needsRevision bool
	// takenOver are the versions of AddTakenOver.
	takenOver []version
	// lastStored is the newest revision in the cluster. planned are the entries of Begin.
	lastStored Revision
	planned    []state.Entry
}

// Open reads the history of a locked record. It writes nothing.
func Open(ctx context.Context, client state.Client, record LockedRecord, o Options) (*Writer, error) {
	rec := record.Record()
	w := &Writer{secret: newSecret(client, rec), record: record}
	h, err := w.secret.read(ctx)
	w.WasDamaged = errors.Is(err, ErrDamaged)
	if w.WasDamaged {
		h = newHistory(rec)
	} else if err != nil {
		return nil, err
	}
	w.lastStored, _ = h.Last()
	h.catchUp(rec)
	h.hasher = o.Hasher
	h.maxRevisions = cmp.Or(o.MaxRevisions, h.maxRevisions)
	h.desired = map[object.Ref][]map[string]any{}
	for _, d := range o.Desired {
		family := FindFamily(d.Ref())
		h.desired[family] = append(h.desired[family], d.Body)
	}
	last, _ := h.Last()
	w.history = h
	w.needsRevision = !h.HasRun(last)
	return w, nil
}

// History returns the history with the changes of the Writer.
func (w *Writer) History() *History { return w.history }

// Number returns the revision of the run, or 0 if it has none.
func (w *Writer) Number() int { return w.number }

// Import adds a revision that another tool has applied. It has the recorded objects, and the given
// ones that the record lacks. If the record has all of them, or the history has a revision from the
// same source, Import does nothing.
func (w *Writer) Import(r Revision, entries []state.Entry) {
	rec := w.record.Record()
	entries = slice.Filter(entries, func(e state.Entry) bool {
		recorded, _ := rec.Find(e.Key.Ref())
		return recorded.ContentHash == ""
	})
	isSameImport := func(old Revision) bool { return old.Imported == r.Imported }
	if len(entries) == 0 || slices.ContainsFunc(w.history.Revisions, isSameImport) {
		return
	}
	w.history.add(r, slices.Concat(rec.Entries, entries))
}

// Begin adds a running revision. planned are the entries that the
// record will have. If the run writes no object, and has the objects, charts and overrides of the last revision,
// it gets no revision, unless that revision isn't good.
func (w *Writer) Begin(r Revision, planned []state.Entry) {
	w.planned = planned
	h := w.history
	last, exists := h.Last()
	changes := countChanges(h.versions.at(latest), h.versions.convert(latest, planned))
	hasChanges := r.Counts != (Counts{}) || changes != (Counts{})
	differsFromLast := exists &&
		(last.HasRunFailed() || w.needsRevision || hasOtherCharts(last, r) || hasOtherOverrides(last, r))
	if hasChanges || differsFromLast {
		r.Number = w.record.Record().LastRun.Revision + 1
		r.Result = Running
		r.Overrides = h.continueValues(r.Overrides)
		h.add(r, planned)
		w.number = h.Revisions[len(h.Revisions)-1].Number
	}
}

// MustPrecedeRecord reports whether SaveBeginning has to end before the run marks the record as running. That isn't
// necessary if the history already has the good run that the mark replaces, and if the record gets no new object. A kill
// between the two writes then only loses the details of a run that has written no object.
func (w *Writer) MustPrecedeRecord() bool {
	rec := w.record.Record()
	isNew := func(e state.Entry) bool {
		recorded, _ := rec.Find(e.Key.Ref())
		return recorded.ContentHash == ""
	}
	hasLastRun := w.lastStored.Result == Done && w.lastStored.Number == rec.LastRun.Revision
	isOnlyAddition := w.number == w.lastStored.Number+1
	return !hasLastRun || !isOnlyAddition || rec.LastRun.HasFailedChanges || slices.ContainsFunc(w.planned, isNew)
}

// SaveBeginning stores the result of Begin before the run writes an object. After an error Finish can still store it.
func (w *Writer) SaveBeginning(ctx context.Context) error {
	kept := collectContents(w.planned)
	return w.save(ctx, slice.Filter(w.record.Record().Entries, func(e state.Entry) bool { return kept[identify(e)] }))
}

// hasOtherCharts reports whether a chart or its values have changed, which can run hooks.
func hasOtherCharts(last, next Revision) bool {
	a := last.Settings.Renderings
	b := next.Settings.Renderings
	return len(a) > 0 &&
		len(b) > 0 &&
		!slices.EqualFunc(a, b, func(x, y state.Rendering) bool { return x.Inputs == y.Inputs })
}

// hasOtherOverrides ignores the paths and the contents of values files, since each run may write a temporary one.
func hasOtherOverrides(last, next Revision) bool {
	identify := func(r Revision) (all []string) {
		for _, o := range r.Overrides {
			if o.Flag == valuesFlag {
				o = Override{Flag: o.Flag}
			}
			all = append(all, strings.Join([]string{o.Flag, o.Key, o.Image, o.Hash}, " "))
		}
		return slices.Sorted(slices.Values(all))
	}
	return !slices.Equal(identify(last), identify(next))
}

// MarkEnd makes the current entries the objects of the revision. Later changes of the record, such as
// the rollback of a failed run, aren't part of the revision.
func (w *Writer) MarkEnd() {
	if w.number > 0 {
		entries := w.record.Entries()
		w.dropUntaken(entries)
		w.history.set(runEnd(w.number), entries)
	}
}

// Finish stores the end of the run, after MarkEnd and after the record was saved. complete adds the
// result to the revision, if the run has one.
func (w *Writer) Finish(ctx context.Context, complete func(*Revision)) error {
	revisions := w.history.Revisions
	if w.number > 0 {
		last := &revisions[len(revisions)-1]
		complete(last)
		for _, dropped := range w.history.droppedBeforeRun {
			last.inherit(dropped)
		}
	}
	return w.amend(ctx, w.record.Entries())
}

// Forget follows a command that edits the record and changes no object. It removes the objects that
// left the record from all revisions, so that no rollback takes them back.
func (w *Writer) Forget(ctx context.Context) error {
	entries := w.record.Entries()
	w.history.forget(entries)
	return w.amend(ctx, entries)
}

// amend stores the entries of the record without a new revision.
func (w *Writer) amend(ctx context.Context, entries []state.Entry) error {
	last, _ := w.history.Last()
	w.history.set(runStart(last.Number+1), entries)
	return w.save(ctx, entries)
}

// Delete deletes the history.
func (w *Writer) Delete(ctx context.Context) error {
	err := w.record.Hold(ctx)
	if err == nil {
		err = w.secret.replace(ctx, nil)
	}
	if err != nil {
		return fmt.Errorf("deleting the history in Secret %s/%s: %w", w.secret.record.RecordNamespace, w.secret.name(0), err)
	}
	return nil
}

// save writes the history if it has changed. recorded are the entries whose bodies stay in the record.
func (w *Writer) save(ctx context.Context, recorded []state.Entry) error {
	if len(w.history.Revisions) == 0 && w.secret.first == nil {
		return nil
	}
	recorded = slice.Filter(recorded, state.Entry.HasBody)
	for s := w.secret; ; {
		own, packed, err := w.history.pack(collectContents(recorded), s.partBytes/(1+len(s.others)))
		if err == nil && len(s.record.Neighbours()) > 0 {
			packed, err = s.join(own)
		}
		if err == nil && !bytes.Equal(packed, s.packed) {
			if err = w.record.Hold(ctx); err == nil {
				err = s.write(ctx, packed)
			}
		}
		refused := min(len(packed), s.partBytes)
		if apierrors.IsRequestEntityTooLargeError(err) && refused > minPartBytes {
			s.partBytes = max(refused*2/3, minPartBytes)
			continue
		}
		if err != nil {
			return fmt.Errorf("saving the history in Secret %s/%s: %w", w.secret.record.RecordNamespace, s.name(0), err)
		}
		return nil
	}
}

func collectContents(entries []state.Entry) map[contentID]bool {
	ids := make(map[contentID]bool, len(entries))
	for _, e := range entries {
		ids[identify(e)] = true
	}
	return ids
}
