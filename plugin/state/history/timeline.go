package history

import (
	"math"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// moment is the start or the end of the run of a revision.
type moment int

// latest is after every other moment.
const latest moment = math.MaxInt

func runStart(revision int) moment { return moment(2*revision - 1) }
func runEnd(revision int) moment   { return moment(2 * revision) }

// hashDigits is the length to which content hashes are cut. They only tell the contents of one
// object apart, and they can't be compressed.
const hashDigits = 16

// contentID identifies one content of one object.
type contentID struct {
	Key  string `json:"key"`
	Hash string `json:"hash"`
}

func identify(e state.Entry) contentID {
	return contentID{Key: e.Key.String(), Hash: e.ContentHash[:min(len(e.ContentHash), hashDigits)]}
}

// ref returns the identity of the object.
func (id contentID) ref() object.Ref {
	key, _ := state.ParseKey(id.Key) // keys come from records, or decode has checked them
	return key.Ref()
}

// version is an entry of the record during a period.
type version struct {
	contentID
	// Environments is only read from the history of a record of format 3.
	Environments []string `json:"environments,omitempty"`
	// IsNeverReady is set if a run has waited for this content in vain, and none has seen it ready.
	IsNeverReady bool `json:"neverReady,omitempty"`
	// MovedAfter is the last revision before the object came from another manifest. See Backdate.
	MovedAfter int `json:"movedAfter,omitempty"`
	// TakenAfter is the last revision before a run took the object over. See AddTakenOver.
	TakenAfter int `json:"takenAfter,omitempty"`
	// From is the first moment with this entry, and To the first one without it. To is 0 for an
	// entry that the record still has.
	From moment `json:"from"`
	To   moment `json:"to,omitempty"`
}

func (v version) existsAt(at moment) bool { return v.From <= at && (v.To == 0 || at < v.To) }

// timeline has the versions of all objects of a manifest.
type timeline []version

// at returns the versions that the record had at a moment.
func (t timeline) at(at moment) []version {
	return slice.Filter(t, func(v version) bool { return v.existsAt(at) })
}

// convert returns the versions for the entries of a record. An entry without a hash has an unknown
// content, so its object keeps the version that it had at the moment before.
func (t timeline) convert(before moment, entries []state.Entry) []version {
	var out []version
	unknown := map[object.Ref]bool{}
	for _, e := range entries {
		if e.ContentHash == "" {
			unknown[e.Key.Ref()] = true
			continue
		}
		out = append(out, version{contentID: identify(e)})
	}
	for _, v := range t {
		if len(unknown) > 0 && v.existsAt(before) && unknown[v.ref()] {
			out = append(out, v)
		}
	}
	return out
}

// set returns a timeline that has exactly the wanted versions from a moment on.
func (t timeline) set(at moment, wanted []version) timeline {
	missing := collectIDs(wanted)
	var out timeline
	for _, v := range t {
		if v.From >= at {
			continue
		}
		if v.existsAt(at - 1) {
			v.To = at
			if missing[v.contentID] {
				missing[v.contentID] = false
				v.To = 0
			}
		}
		out = append(out, v)
	}
	for _, v := range wanted {
		if missing[v.contentID] {
			missing[v.contentID] = false
			v.From = at
			v.To = 0
			out = append(out, v)
		}
	}
	return out
}

func listRefs(versions []version) (refs []object.Ref) {
	for _, v := range versions {
		refs = append(refs, v.ref())
	}
	return refs
}

func collectIDs(versions []version) map[contentID]bool {
	ids := make(map[contentID]bool, len(versions))
	for _, v := range versions {
		ids[v.contentID] = true
	}
	return ids
}

// countChanges compares the contents of two sets of versions.
func countChanges(before, after []version) (c Counts) {
	old := map[object.Ref]string{}
	for _, v := range before {
		old[v.ref()] = v.Hash
	}
	for _, v := range after {
		hash, existed := old[v.ref()]
		delete(old, v.ref())
		if !existed {
			c.Created++
		} else if hash != v.Hash {
			c.Updated++
		}
	}
	c.Deleted = len(old)
	return c
}
