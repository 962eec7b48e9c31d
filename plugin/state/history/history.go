package history

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// History has the revisions of a manifest and their objects.
type History struct {
	Manifest string
	// Revisions start with the oldest. Their numbers can have gaps.
	Revisions []Revision

	// maxRevisions is the limit that a user has set, or 0.
	maxRevisions int
	qualifier    string
	versions     timeline
	// bodies has the contents that the history or the record knows.
	bodies map[contentID]state.Entry
	// encoded caches the stored form of bodies between the writes of one run.
	encoded map[contentID]storedBody
	hasher  mask.Hasher
	// droppedBeforeRun has the revisions that the running one inherits from when it ends.
	droppedBeforeRun []Revision
	// desired has the objects of the current build, by family.
	desired map[object.Ref][]map[string]any
	// unseen are the entries of runs that didn't write the history. Their files may have hidden further places.
	unseen []state.Entry
}

// Read returns the history of a record. If the cluster has none, the record is the only revision.
// hasher needs only its key.
func Read(ctx context.Context, store *state.Store, rec *state.Record, hasher mask.Hasher) (*History, error) {
	h, err := newSecret(store.Client, rec).read(ctx)
	if err != nil {
		return nil, err
	}
	last, hasRevisions := h.Last()
	if hasRevisions && last.Number < rec.LastRun.Revision { // the store may have read the history before the record
		h, err = newSecret(store.Client, rec).read(ctx)
		if err != nil {
			return nil, err
		}
		last, _ = h.Last()
	}
	h.hasher = hasher
	recorded := DescribeLastRun(rec)
	hasEnded := recorded.Number == last.Number && recorded.IsGood()
	isOpen := last.Result == Running || h.lacksRunningRevision(rec)
	if isOpen && rec.Exists && !hasEnded && store.IsRunning(ctx, rec.Address()) {
		h.learn(rec.Entries)
		return h, nil
	}
	h.catchUp(rec)
	return h, nil
}

func newHistory(rec *state.Record) *History {
	return &History{
		Manifest:  rec.Manifest,
		qualifier: rec.Qualifier,
		bodies:    map[contentID]state.Entry{},
		encoded:   map[contentID]storedBody{},
	}
}

// Last returns the newest revision, and false for an empty history.
func (h *History) Last() (Revision, bool) {
	if len(h.Revisions) == 0 {
		return Revision{}, false
	}
	return h.Revisions[len(h.Revisions)-1], true
}

// Find returns a revision. The error lists the revisions that exist.
func (h *History) Find(number int) (Revision, error) {
	var numbers []string
	for _, r := range h.Revisions {
		if r.Number == number {
			return r, nil
		}
		numbers = append(numbers, strconv.Itoa(r.Number))
	}
	if len(numbers) == 0 {
		return Revision{}, fmt.Errorf("manifest %s has no revisions", h.Manifest)
	}
	return Revision{}, fmt.Errorf("manifest %s has no revision %d: use one of %s",
		h.Manifest, number, strings.Join(numbers, ", "))
}

// Objects returns the entries of the record after a revision, sorted by key. The Body of an entry is
// nil if it is unknown. Hidden has the places that the revision hides. Body has the value of such a place if another
// revision has it in plain text. Awaited is set for a content that never became ready.
//
// For a run that --atomic rolled back, they are the entries before that rollback. For a run that
// didn't record its end, they are the planned ones.
func (h *History) Objects(number int) ([]state.Entry, error) {
	_, err := h.Find(number)
	if err != nil {
		return nil, err
	}
	return h.entriesAt(runEnd(number)), nil
}

// Before is like Objects, but returns the entries at the start of the revision's run.
func (h *History) Before(number int) ([]state.Entry, error) {
	_, err := h.Find(number)
	if err != nil {
		return nil, err
	}
	return h.entriesAt(runStart(number)), nil
}

// HasChangedSince reports whether the record has other objects than it had after a revision.
func (h *History) HasChangedSince(number int) bool {
	changes := countChanges(h.versions.at(runEnd(number)), h.versions.at(latest))
	return changes != Counts{} || len(h.ListMovedInAfter(number)) > 0
}

// ListRefs returns the objects after a revision.
func (h *History) ListRefs(number int) []object.Ref { return listRefs(h.versions.at(runEnd(number))) }

// ListRecorded returns the objects that the record has now.
func (h *History) ListRecorded() []object.Ref { return listRefs(h.versions.at(latest)) }

// Recorded returns the entries of ListRecorded.
func (h *History) Recorded() []state.Entry { return h.entriesAt(latest) }

// FindLastChange returns the newest revision whose run changed an object, or 0.
func (h *History) FindLastChange(ref object.Ref) int {
	readHash := func(at moment) string {
		for _, v := range h.versions.at(at) {
			key, err := state.ParseKey(v.Key)
			if err == nil && key.Ref() == ref {
				return v.Hash
			}
		}
		return ""
	}
	for _, r := range slices.Backward(h.Revisions) {
		if readHash(runStart(r.Number)) != readHash(runEnd(r.Number)) {
			return r.Number
		}
	}
	return 0
}

func (h *History) entriesAt(at moment) []state.Entry {
	return h.toEntries(h.versions.at(at))
}

func (h *History) toEntries(versions []version) []state.Entry {
	hider := h.newHider()
	var entries []state.Entry
	for _, v := range versions {
		key, err := state.ParseKey(v.Key)
		if err != nil {
			continue // decode has checked the keys
		}
		e := state.Entry{Key: key, ContentHash: v.Hash, Awaited: v.IsNeverReady}
		if known, ok := h.bodies[v.contentID]; ok {
			e.ContentHash = known.ContentHash
			e.Order = known.Order
			e.JobEnd = known.JobEnd
			e.Body = hider.hide(known)
			e.Hidden = findHashes(e.Body)
			e.Outlines = hider.keepOutlines(known)
			e.Body = hider.revealPlainValues(e)
		}
		entries = append(entries, e)
	}
	slices.SortFunc(entries, func(a, b state.Entry) int { return state.CompareKeys(a.Key, b.Key) })
	return entries
}

// learn notes the bodies of entries. An entry without a body doesn't replace a known one.
func (h *History) learn(entries []state.Entry) {
	for _, e := range entries {
		id := identify(e)
		old, known := h.bodies[id]
		if old.JobEnd != e.JobEnd {
			delete(h.encoded, id)
		}
		if e.ContentHash != "" && (e.HasBody() || (!known && len(e.Hidden) > 0)) {
			h.bodies[id] = e
		}
	}
}

// set makes the entries the content of the record from a moment on.
func (h *History) set(at moment, entries []state.Entry) {
	h.learn(entries)
	h.versions = h.versions.set(at, h.versions.convert(at-1, entries))
}
