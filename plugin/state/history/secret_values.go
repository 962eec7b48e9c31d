package history

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// minSecretRevisions is the number of good revisions whose secret values are kept if no run has failed.
const minSecretRevisions = 2

// ListRestorable returns the selected objects that have hashes in the last good revisions. An object may have
// several entries.
func (h *History) ListRestorable(selects func(object.Ref) bool) []state.Entry {
	ends := h.listRestorableEnds()
	return h.listHashed(func(v version) bool { return slices.ContainsFunc(ends, v.existsAt) && selects(v.ref()) })
}

// ListHashAges returns an age for each hash in the last good revisions. The lowest age belongs to the revision that a
// rollback needs first.
func (h *History) ListHashAges() map[string]int {
	ends := h.listRestorableEnds()
	last, _ := h.Last()
	if last.RollbackTo > 0 && !last.IsGood() { // the next rollback continues this one
		ends = slices.Insert(ends, 0, runEnd(last.RollbackTo))
	}
	ages := map[string]int{}
	for age, end := range slices.Backward(ends) {
		for _, e := range h.listHashed(func(v version) bool { return v.existsAt(end) }) {
			for _, hash := range e.ListHashes() {
				ages[hash] = age
			}
		}
	}
	for _, hashes := range h.ListOverwritten() {
		for _, hash := range hashes {
			ages[hash] = 0 // no file has such a value
		}
	}
	return ages
}

// ListOverwritten returns Settings.Overwritten of the last good revisions, and of the runs after them.
func (h *History) ListOverwritten() map[string][]string {
	restorable := h.listRestorableRevisions()
	all := map[string][]string{}
	for _, r := range h.Revisions {
		isRecent := slices.ContainsFunc(restorable, func(good Revision) bool { return good.Number <= r.Number })
		if !isRecent && len(restorable) > 0 {
			continue
		}
		for namespace, hashes := range r.Settings.Overwritten {
			all[namespace] = append(all[namespace], hashes...)
		}
	}
	return all
}

// listRestorableEnds returns the ends of the restorable revisions, in their order.
func (h *History) listRestorableEnds() (ends []moment) {
	for _, r := range h.listRestorableRevisions() {
		ends = append(ends, runEnd(r.Number))
		if r.RollbackTo > 0 { // it may have kept the current secrets, and so still lack those of its destination
			ends = append(ends, runEnd(r.RollbackTo))
		}
	}
	return ends
}

// listRestorableRevisions returns the last good revisions, and goes back at least to the last run that has succeeded in
// all its manifests. A rollback after failed runs usually returns to that one, so it is first. The rollback returns to a
// later one if the failing manifest was fixed in between, which only that manifest's history shows.
func (h *History) listRestorableRevisions() (found []Revision) {
	isLeft := map[int]bool{}
	hasStart := false
	for _, r := range slices.Backward(h.Revisions) {
		if hasStart && h.countDistinct(found) >= minSecretRevisions && !h.hasSameObjects(r, found[len(found)-1]) {
			break
		}
		hasRun := h.HasRun(r)
		isStart := r.IsTakeover() || (hasRun && !r.HasRunFailed())
		switch {
		case isStart && !hasStart && !isLeft[r.Number]:
			hasStart = true
			found = slices.Insert(found, 0, r)
		case hasRun:
			found = append(found, r)
		}
		isLeft[r.RollbackFrom] = true
	}
	return found
}

// countDistinct counts revisions with the same objects as one.
func (h *History) countDistinct(revisions []Revision) (count int) {
	for i, r := range revisions {
		if !slices.ContainsFunc(revisions[:i], func(other Revision) bool { return h.hasSameObjects(r, other) }) {
			count++
		}
	}
	return count
}

func (h *History) hasSameObjects(a, b Revision) bool {
	return maps.Equal(h.listContents(a), h.listContents(b))
}

// listContents returns the contents after a revision. If HidePasswords was interrupted, the next revision comes from a record
// that still has plain passwords. Its contents count as those with hashes.
func (h *History) listContents(r Revision) map[contentID]bool {
	versions := h.versions.at(runEnd(r.Number))
	if r.Imported != FromRecord {
		return collectIDs(versions)
	}
	hasher := h.NewPasswordHasher()
	for i, v := range versions {
		if hidden, values := h.bodies[v.contentID].HidePasswords(hasher); len(values) > 0 {
			versions[i].contentID = identify(hidden)
		}
	}
	return collectIDs(versions)
}

// ListCurrentHashes returns the hashes that the selected objects have after the newest revision.
func (h *History) ListCurrentHashes(selects func(object.Ref) bool) map[object.Ref]sets.Set[string] {
	hashes := map[object.Ref]sets.Set[string]{}
	for _, e := range h.listHashed(func(v version) bool { return v.To == 0 && selects(v.ref()) }) {
		hashes[e.Key.Ref()] = sets.New(e.ListHashes()...)
	}
	return hashes
}

// ListNamespacesWithOldValues returns the namespaces in which a secret value was overwritten or deleted.
func (h *History) ListNamespacesWithOldValues() sets.Set[string] {
	earlier := h.listHashed(func(v version) bool { return v.To != 0 })
	changed := sets.New[object.Ref]()
	for _, e := range earlier {
		changed.Insert(e.Key.Ref())
	}
	current := h.ListCurrentHashes(changed.Has)
	namespaces := sets.New[string]()
	for _, r := range h.Revisions {
		namespaces.Insert(slices.Collect(maps.Keys(r.Settings.Overwritten))...)
	}
	for _, e := range earlier {
		if !current[e.Key.Ref()].HasAll(e.ListHashes()...) {
			namespaces.Insert(e.Key.Namespace)
		}
	}
	return namespaces
}

// listHashed returns the entries of the selected versions that are in a namespace and may have hashes.
func (h *History) listHashed(selects func(version) bool) []state.Entry {
	hasHashes := sets.New[object.Ref]()
	for _, e := range h.bodies {
		if len(e.Hidden) > 0 {
			hasHashes.Insert(FindFamily(e.Key.Ref()))
		}
	}
	return h.toEntries(slice.Filter(h.versions, func(v version) bool {
		if !selects(v) {
			return false
		}
		ref := v.ref()
		return ref.Namespace != "" && (ref.Kind == kinds.Secret.Kind || hasHashes.Has(FindFamily(ref)))
	}))
}
