package history

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// DefaultMaxRevisions is the number of revisions that a history keeps, unless the user sets another.
const DefaultMaxRevisions = 10

// pack drops revisions until the history is within its limits, and returns the document, also
// compressed. The result exceeds maxBytes if the protected revisions need more. recorded are the
// contents that the record has and keeps.
func (h *History) pack(recorded map[contentID]bool, maxBytes int) (*document, []byte, error) {
	limit := h.findLimit()
	for len(h.Revisions) > limit {
		if !h.dropOne() {
			break
		}
	}
	h.dropExposedHooks()
	hider := h.newHider()
	h.dropExposedValues(hider)
	encoded := h.encoded
	for withSpares := true; ; withSpares = false {
		d := document{
			Format:       format,
			MaxRevisions: h.maxRevisions,
			Revisions:    h.Revisions,
			Versions:     h.versions,
			Environment:  &h.qualifier,
		}
		for _, id := range h.selectBodies(recorded, withSpares) {
			if _, done := encoded[id]; !done {
				b, err := encodeBody(h.bodies[id], hider)
				if err != nil {
					return nil, nil, err
				}
				encoded[id] = b
			}
			d.Bodies = append(d.Bodies, encoded[id])
		}
		packed, err := d.encode()
		if err != nil {
			return &d, packed, err
		}
		if len(packed) <= maxBytes || (!withSpares && !h.dropOne()) {
			return &d, packed, nil
		}
	}
}

// findLimit returns the number of revisions to keep. A run after a failure gets room for one more, because its
// result decides whether that failure or the oldest revision is dropped.
func (h *History) findLimit() int {
	limit := cmp.Or(h.maxRevisions, DefaultMaxRevisions)
	last := len(h.Revisions) - 1
	if last > 0 && h.Revisions[last].Result == Running && !h.Revisions[last-1].IsGood() {
		return limit + 1
	}
	return limit
}

// selectBodies returns the contents to store. Spares are copies that a rollback usually doesn't need:
//
//   - The current content of an object that has changed before. It survives if a run without a
//     history overwrites the record.
//   - The planned contents of a running revision, unless it is the first. They describe a killed run.
func (h *History) selectBodies(recorded map[contentID]bool, withSpares bool) []contentID {
	last, _ := h.Last()
	hasChanged := map[string]bool{}
	selected := map[contentID]bool{}
	for _, v := range h.versions {
		hasChanged[v.Key] = hasChanged[v.Key] || v.To != 0
	}
	for _, v := range h.versions {
		isPlanned := last.Result == Running && v.From == runEnd(last.Number)
		_, known := h.bodies[v.contentID]
		switch {
		case !known:
		case !recorded[v.contentID] && !isPlanned:
			selected[v.contentID] = true
		case withSpares && (hasChanged[v.Key] || (isPlanned && len(h.Revisions) > 1)):
			selected[v.contentID] = true
		}
	}
	return slices.Collect(maps.Keys(selected))
}

// dropOne drops a revision that isn't protected, and reports whether there was one.
func (h *History) dropOne() bool {
	i := h.chooseToDrop()
	if i < 0 {
		return false
	}
	if i > 0 {
		next := &h.Revisions[i+1]
		next.inherit(h.Revisions[i])
		if next.Result == Running {
			h.droppedBeforeRun = append(h.droppedBeforeRun, h.Revisions[i])
		}
	}
	h.Revisions = slices.Delete(h.Revisions, i, i+1)
	h.dropVersions(func(v version) bool {
		return v.To != 0 && !slices.ContainsFunc(h.Revisions, func(r Revision) bool {
			return v.existsAt(runStart(r.Number)) || v.existsAt(runEnd(r.Number))
		})
	})
	return true
}

// chooseToDrop returns the index of the least useful revision, or -1. The retries of a pipeline must not replace the
// revisions that a rollback can restore, so only the newest of several failures in a row ages like a good revision.
func (h *History) chooseToDrop() int {
	lastSuccess := 0
	lastLeft := 0
	for _, r := range h.Revisions {
		lastLeft = cmp.Or(r.RollbackFrom, lastLeft)
		if !r.HasRunFailed() {
			lastSuccess = r.Number
		}
	}
	repeated := findRepeatedFailures(h.Revisions)
	isSpareFailure := func(r Revision) bool {
		isNeeded := r.RollbackTo > 0 || r.Number == lastLeft             // they tell which files and images were rolled back
		mayBeUndone := r.Result == Interrupted && r.Number > lastSuccess // by the next run with --atomic
		return repeated[r.Number] && !isNeeded && !mayBeUndone
	}
	protected := findProtected(h.Revisions, h.HasRun)
	for _, matches := range []func(Revision) bool{
		func(r Revision) bool { return r.Settings.IsRejected && repeated[r.Number] },
		isSpareFailure,
		func(r Revision) bool { return r.Number != lastSuccess },
		func(Revision) bool { return true },
	} {
		i := slices.IndexFunc(h.Revisions, func(r Revision) bool { return matches(r) && !protected[r.Number] })
		if i >= 0 {
			return i
		}
	}
	return -1
}

// findRepeatedFailures returns the failures that another one follows. A rejected run has written nothing, so it
// doesn't stand for a failure that has changed objects.
func findRepeatedFailures(revisions []Revision) map[int]bool {
	repeated := map[int]bool{}
	for i := 1; i < len(revisions); i++ {
		r := revisions[i-1]
		next := revisions[i]
		hasNextFailed := !next.IsGood() && next.Result != Running
		standsForIt := r.Settings.IsRejected || !next.Settings.IsRejected
		repeated[r.Number] = !r.IsGood() && hasNextFailed && standsForIt
	}
	return repeated
}

// inherit keeps the facts of the dropped revision before r that a rollback past both of them needs.
func (r *Revision) inherit(dropped Revision) {
	own := &r.Settings
	earlier := dropped.Settings
	own.Replaced = joinRefs(own.Replaced, earlier.Replaced)
	if dropped.IsGood() {
		own.DroppedSince = dropped.StartTime()
	}
	own.DroppedSince = cmp.Or(earlier.DroppedSince, own.DroppedSince)
	if r.Result != Running && r.HasRunFailed() {
		own.Unfinished.Created = joinRefs(own.Unfinished.Created, earlier.Unfinished.Created)
		own.FailedWith = sets.List(sets.New(own.FailedWith...).Insert(earlier.FailedWith...))
	}
}

func joinRefs(a, b []object.Ref) []object.Ref {
	return slices.SortedFunc(maps.Keys(sets.New(a...).Insert(b...)), object.CompareRefs)
}

// findProtected returns the newest revision and the targets of a rollback from it: the last good one
// before it, and the last good one that no rollback has left.
func findProtected(revisions []Revision, hasRun func(Revision) bool) map[int]bool {
	protected := map[int]bool{}
	left := map[int]bool{}
	for i, r := range slices.Backward(revisions) {
		left[r.RollbackFrom] = true
		switch {
		case i == len(revisions)-1:
			protected[r.Number] = true
		case hasRun(r) && !left[r.Number]:
			protected[r.Number] = true
			return protected
		case r.IsGood() && len(protected) == 1:
			protected[r.Number] = true
		}
	}
	return protected
}

// dropVersions removes versions, and the bodies that no other version has.
func (h *History) dropVersions(drop func(version) bool) {
	h.versions = slices.DeleteFunc(h.versions, drop)
	used := map[contentID]bool{}
	for _, v := range h.versions {
		used[v.contentID] = true
	}
	maps.DeleteFunc(h.bodies, func(id contentID, _ state.Entry) bool { return !used[id] })
}

// forget removes the objects from all revisions that the record had and the entries lack.
func (h *History) forget(entries []state.Entry) {
	removed := map[object.Ref]bool{}
	for _, v := range h.versions.at(latest) {
		removed[v.ref()] = true
	}
	for _, e := range entries {
		delete(removed, e.Key.Ref())
	}
	h.dropVersions(func(v version) bool { return removed[v.ref()] })
}
