package state

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Session holds the lock of a manifest during a run and writes its record. Its methods can be
// called concurrently.
type Session struct {
	store     *Store
	lease     *lease
	operation string
	record    *Record

	mu    sync.Mutex
	draft *draft
	// bodies has the entries with their details, by object.
	bodies map[object.Ref]Entry
	// own has the content hashes of this record if the draft has other records too. Otherwise it is nil.
	own map[object.Ref]string
	// metadata is that of the last final save. isDeleted is set if only the other records remain.
	metadata  Metadata
	isDeleted bool
	// found has the entries of AnnotationFoundByLabel, including those that were confirmed since.
	found map[Key]bool
	// hasChanges is set if the run has changed anything, so that its end must be recorded.
	hasChanges bool
	// hasUnsavedBodies is set if the Secrets of the record are out of date.
	hasUnsavedBodies bool
	// hasUnsavedNewObjects is set if the draft lists new objects that the stored record lacks.
	hasUnsavedNewObjects bool
	// isMarkedRunning is set while the stored record shows this run as running.
	isMarkedRunning bool
	// hasUnsavedFailure is set if the stored record doesn't show yet that this run has failed.
	hasUnsavedFailure bool
	// hasFailure says that an object has failed, also after that was recorded.
	hasFailure bool
	// hasFailedChanges is set by NoteFailedChanges.
	hasFailedChanges bool
	parts            []bodyPart
	info             RunInfo
	origin           Origin
	notes            []string
	// inherited is the last run that the record keeps instead of this one.
	inherited Run
	oldCopy   *OldCopy
	// inheritedFreeze is the mark of a record that this one replaces.
	inheritedFreeze *Freeze
	// isCancelled reports whether the user has stopped the run.
	isCancelled func() bool
	// hiding has the objects in which this run is going to hide further values.
	hiding map[object.Ref]bool
	// hidesPasswords is the next value of Run.HidesPasswords.
	hidesPasswords bool
	// outdatedUIDs are the marks of ExpectNewUID.
	outdatedUIDs []string
	// dueRestarts are the marks of ExpectRestart.
	dueRestarts map[string]dueRestart
	// savedRenderings are the renderings in the cluster.
	savedRenderings []Rendering

	// saving lets only one save run at a time.
	saving sync.Mutex
}

// load reads the record while the lock is held. fresh says that the namespace was just created, so
// that there is no record.
func (s *Session) load(ctx context.Context, at Address, fresh bool) (err error) {
	g := newEmptyGroup(at)
	s.draft, _ = newDraft(at.Name(), nil)
	if !fresh {
		g, s.draft, s.parts, err = s.store.read(ctx, at.Name())
		if err != nil {
			return err
		}
	}
	s.record = g.open(at)
	s.hidesPasswords = !s.record.MayHavePlainPasswords()
	if len(s.draft.shards) == 0 {
		return nil
	}
	rec := s.record
	first := s.draft.first()
	if g.manifest != at.Manifest {
		return fmt.Errorf("ConfigMap %s/%s belongs to manifest %q: run the command again to choose another name",
			s.store.RecordNamespace.String(), first.name, g.manifest)
	}
	s.savedRenderings = rec.Renderings
	s.metadata = rec.Metadata
	s.oldCopy = rec.LastRun.OldCopy
	s.hasChanges = at.succession != nil
	s.hasUnsavedBodies = at.succession != nil
	if first.annotation(AnnotationEnvironments) != "" && rec.Exists { // the value may be that of another record
		first.data[metadataKey] = encodeMetadata(rec.Metadata, first.data[metadataKey])
	}
	s.loadEntries()
	return s.store.RecordNamespace.checkTooling(rec.configMap, first.annotation(ToolingAnnotation))
}

func (s *Session) loadEntries() {
	if len(s.record.Neighbours()) > 0 {
		s.own = map[object.Ref]string{}
	}
	for _, e := range s.record.Entries {
		e.Key = s.toStoredKey(e.Key)
		if e.hasDetails() {
			s.bodies[e.Key.Ref()] = e
		}
		if s.own != nil {
			s.own[e.Key.Ref()] = e.ContentHash
		}
	}
	for _, rec := range s.record.group.records {
		for _, e := range rec.Entries {
			if e.FoundByLabel {
				s.found[s.toStoredKey(e.Key)] = true
			}
		}
	}
}

// toStoredKey returns a key as the objects of the record have it. There it begins with Address.Name.
func (s *Session) toStoredKey(k Key) Key {
	k.Manifest = s.draft.manifest
	return k
}

// Record returns the record as it was read after locking. If it has changed since the read
// that a plan is based on, the plan is out of date.
func (s *Session) Record() *Record { return s.record }

// Client returns the client for the history of the record.
func (s *Session) Client() Client { return s.store.Client }

// Alive returns a *LostError if another run has the lock, or if the lock couldn't be renewed for
// two thirds of its TTL. It makes no request.
func (s *Session) Alive() error { return s.lease.alive() }

// Hold does the same as Alive, but first waits for a slow renewal. No write may start after an
// error, so call Hold before every write.
func (s *Session) Hold(ctx context.Context) error { return s.lease.hold(ctx) }

// NoteFailedChanges notes that the run has changed the manifest, and has failed in this or another one.
func (s *Session) NoteFailedChanges() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hasFailedChanges = true
}

// keepsFailedChanges returns Run.HasFailedChanges for a result of the manifest.
func (s *Session) keepsFailedChanges(result string) bool {
	switch result {
	case ResultDone, ResultPartial:
		return s.hasFailedChanges
	case ResultUndone:
		return s.record.LastRun.HasFailedChanges
	}
	return s.hasFailedChanges || s.record.LastRun.HasFailedChanges
}

// Failed notes that an object has failed. Save then records the run even if no entry has changed.
// The run of a saved plan is an exception: a new version of the record would outdate the plan.
func (s *Session) Failed() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hasUnsavedFailure = s.record.Exists && s.info.PlanDigest == ""
	s.hasFailure = true
}

// Describe sets the data about this run that are saved with the record.
func (s *Session) Describe(info RunInfo) {
	s.mu.Lock()
	defer s.mu.Unlock()
	// The start and the end of a rollback are recorded even if no entry has changed.
	s.hasUnsavedFailure = s.hasUnsavedFailure || (s.info.Result == ResultInterrupted) != (info.Result == ResultInterrupted)
	s.info = info
	s.hasChanges = s.hasChanges || (s.record.Exists && ((info.Project != "" && s.record.Project != info.Project) ||
		(info.DeleteHooks != nil && !EqualHooks(s.record.DeleteHooks, info.DeleteHooks))))
}

// SetResult replaces the result of a run that was saved. Save writes it.
func (s *Session) SetResult(result string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.info.Result = result
	s.hasUnsavedFailure = true
}

// SetOrigin sets the origin that is saved with this run.
func (s *Session) SetOrigin(o Origin) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.origin = o
}

// Result returns the result that the last call of Describe has set.
func (s *Session) Result() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.info.Result
}

// Entries returns the entries with the changes of this run, sorted by state key.
func (s *Session) Entries() []Entry {
	s.mu.Lock()
	defer s.mu.Unlock()
	entries := s.draft.entries()
	if s.own != nil {
		entries = slices.DeleteFunc(entries, func(e Entry) bool { _, isOwn := s.own[e.Key.Ref()]; return !isOwn })
	}
	for i, e := range entries {
		if s.own != nil {
			e.ContentHash = s.own[e.Key.Ref()]
		}
		detailed := s.bodies[e.Key.Ref()]
		if detailed.Key == e.Key && detailed.ContentHash == e.ContentHash {
			e = detailed
		}
		e.Key.Manifest = s.record.Manifest
		entries[i] = e
	}
	return entries
}

// IsEmpty reports whether the record has no entry left, readable or not.
func (s *Session) IsEmpty() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.draft.empty() || (s.own != nil && len(s.own) == 0)
}

// Applied notes that an object was applied. The entry is complete, with masked values hashed. It
// replaces entries of the same object under other API versions. Save writes it.
func (s *Session) Applied(e Entry) {
	s.mu.Lock()
	defer s.mu.Unlock()
	given := e.Key.Ref()
	e.Key = s.draft.finish(s.toStoredKey(e.Key), e.ContentHash)
	if e.Key.Ref() != given {
		delete(s.bodies, given)
	}
	s.bodies[e.Key.Ref()] = e
	s.setOwn(e.Key.Ref(), e.ContentHash)
	s.hasChanges = true
	s.hasUnsavedBodies = true
}

// Removed drops an entry, because the object was deleted or belongs to another manifest. An entry
// of the same object under another API version stays. Save writes the change.
func (s *Session) Removed(k Key) {
	s.mu.Lock()
	defer s.mu.Unlock()
	k = s.toStoredKey(k)
	if other, isShared := s.findInNeighbours(k.Ref()); isShared {
		s.draft.finish(s.toStoredKey(other.Key), other.ContentHash)
		delete(s.own, k.Ref())
		s.hasChanges = true
		s.draft.first().dirty = true
	} else if s.draft.drop(k) {
		s.hasChanges = true
		if len(s.draft.find(k.Ref())) == 0 {
			delete(s.own, k.Ref())
		}
	}
	e, ok := s.bodies[k.Ref()]
	if ok && e.Key == k {
		delete(s.bodies, k.Ref())
		s.hasUnsavedBodies = true
	}
}

// Forget drops an entry of Record().Damaged. It fails if there is no such entry, or if the entry
// can be read. Save writes the change.
func (s *Session) Forget(d DamagedEntry) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.draft.dropDamaged(d); err != nil {
		return err
	}
	s.hasChanges = true
	return nil
}

// Notes returns warnings about data that couldn't be recorded, each once.
func (s *Session) Notes() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.notes)
}

func (s *Session) addNotes(notes ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range notes {
		if !slices.Contains(s.notes, n) {
			s.notes = append(s.notes, n)
		}
	}
}

// End releases the lock. Call it even after a failure or a cancellation, with a context that is
// still valid. Changes that weren't saved are lost.
func (s *Session) End(ctx context.Context) error {
	if err := s.lease.release(ctx); err != nil {
		live, _ := s.lease.state()
		return fmt.Errorf("unlocking manifest %q: %w (the lock expires after %s)",
			s.draft.manifest, err, heldTTL(live))
	}
	return nil
}
