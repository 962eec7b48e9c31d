package state

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// A run may create a recorded object again, and be killed before it saves the new UID. So the run first marks the old
// UID as outdated. Later runs keep the mark until the entry has another UID.

const (
	// uidDigits is the length of a UID in a mark. It only has to tell the entries of one record apart.
	uidDigits = 13
	// maxOutdatedUIDs limits the size of the annotation. An object without a mark is only left over.
	maxOutdatedUIDs = 1000
)

func shortenUID(uid string) string { return uid[:min(len(uid), uidDigits)] }

// ExpectNewUID notes that the run is going to create or replace an object. If the record has a UID for the object, the
// next WriteAhead marks that UID as outdated.
func (s *Session) ExpectNewUID(ref object.Ref) {
	s.mu.Lock()
	defer s.mu.Unlock()
	uid := s.bodies[ref].UID
	if uid != "" {
		s.outdatedUIDs = append(s.outdatedUIDs, shortenUID(uid))
		s.hasUnsavedNewObjects = true
	}
}

// listOutdatedUIDs returns the marks of this run and of earlier ones whose UIDs the record still has.
func (s *Session) listOutdatedUIDs() []string {
	marked := sets.New(s.outdatedUIDs...)
	marked.Insert(s.record.LastRun.OutdatedUIDs...)
	marked.Insert(s.inherited.OutdatedUIDs...)
	entries := slices.Collect(maps.Values(s.bodies))
	if s.hasUnsavedBodies { // the Secret with the UIDs may not have been saved
		entries = append(entries, s.record.Entries...)
	}
	recorded := sets.New[string]()
	for _, e := range entries {
		recorded.Insert(shortenUID(e.UID))
	}
	uids := sets.List(marked.Intersection(recorded))
	return uids[:min(len(uids), maxOutdatedUIDs)]
}

// HasOutdatedUID reports whether a run has begun to create the object of an entry again, and hasn't recorded a new UID.
func (r *Record) HasOutdatedUID(e Entry) bool {
	return slices.Contains(r.LastRun.OutdatedUIDs, shortenUID(e.UID))
}
