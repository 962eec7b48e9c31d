package journal

import (
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// planEntries returns the entries that a record will have if the run succeeds. Only with withBodies do
// the new entries have a body.
func (r Run) planEntries(manifest string, rec *state.Record, withBodies bool) []state.Entry {
	entries := map[state.Key]state.Entry{}
	for _, e := range rec.Entries {
		entries[e.Key] = e
	}
	for _, m := range r.Plan.Manifests {
		for _, key := range m.Gone {
			delete(entries, key)
		}
		for _, key := range m.KeptSecrets.Keys {
			delete(entries, key)
		}
	}
	for _, o := range r.Plan.Objects {
		old, _ := rec.Find(o.Ref)
		isRecordedAgain := o.Op == plan.OpNone && (o.UID != "" || o.Past.Finished) && !o.Strategy.LeftAlone()
		if o.Manifest != manifest || o.Hook.IsRestored {
			continue
		}
		isWritten := o.Op.Writes() || isRecordedAgain
		hasSameContent := o.Op != plan.OpDelete && old.ContentHash == o.ContentHash
		if !isWritten || hasSameContent {
			continue
		}
		delete(entries, old.Key)
		if o.IsRemovedFromFiles() || o.Ownership.IsReturned {
			continue
		}
		e := state.Entry{Key: o.Key, ContentHash: o.ContentHash}
		if withBodies {
			e.Body, _ = r.Hasher.Keyed(compare.WithoutHistory(o.Desired.Body)) // without a key the body is unknown
			e.Hidden = r.Hasher.Hidden(o.Desired.Body)
			e.Outlines = r.Hasher.Outlines(o.Desired.Body)
		}
		entries[e.Key] = e
	}
	return slices.SortedFunc(maps.Values(entries), func(a, b state.Entry) int {
		return object.CompareRefs(a.Key.Ref(), b.Key.Ref())
	})
}

// findNewlyHidden returns the written objects of a manifest with hidden values in places that its record
// doesn't know.
func (r Run) findNewlyHidden(manifest string, rec *state.Record) map[object.Ref]bool {
	found := map[object.Ref]bool{}
	for _, o := range r.Plan.Objects {
		if o.Manifest == manifest && o.Op.Writes() && !o.IsRemovedFromFiles() {
			e, _ := rec.Find(o.Ref)
			hidden := r.Hasher.Hidden(o.Desired.Body)
			found[o.Ref] = len(hidden) > 0 &&
				!slices.EqualFunc(mask.AnchorPaths(o.Desired.Body, hidden), mask.AnchorPaths(e.LastApplied(), e.Hidden), slices.Equal)
		}
	}
	return found
}
