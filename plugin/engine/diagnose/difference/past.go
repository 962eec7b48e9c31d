package difference

import (
	"slices"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// Past has the revisions of a record whose objects have stayed in the cluster, the oldest first.
type Past struct {
	revisions []revision
	// endsWithUndo is set if the last run has replaced values that no revision has: those of drift, or its own.
	endsWithUndo bool
	// err is the reason why earlier revisions are missing.
	err error
}

type revision struct {
	history.Revision
	// entries have hashes in place of secret values.
	entries map[object.Ref]state.Entry
}

// NewPast copies the revisions of a history.
func NewPast(h *history.History) Past {
	var p Past
	for _, r := range h.Revisions {
		p.endsWithUndo = r.Result == history.RolledBack || (len(r.Drift) > 0 && r.Result != history.Running)
		if r.Result == history.RolledBack || r.Settings.IsRejected {
			continue
		}
		entries, err := h.Objects(r.Number)
		if err != nil {
			return Past{err: err}
		}
		p.revisions = append(p.revisions, newRevision(r, entries))
	}
	return p
}

// NewPastFromRecord returns the last run of a record whose history can't be read because of err.
func NewPastFromRecord(rec *state.Record, err error) Past {
	return Past{revisions: []revision{newRevision(history.DescribeLastRun(rec), rec.Entries)}, err: err}
}

// NewUnknownPast returns a Past without revisions, which err explains.
func NewUnknownPast(err error) Past { return Past{err: err} }

func newRevision(r history.Revision, entries []state.Entry) revision {
	r.Time = r.StartTime().Truncate(time.Second) // as the times of objects
	byRef := make(map[object.Ref]state.Entry, len(entries))
	for _, e := range entries {
		byRef[e.Key.Ref()] = e
	}
	return revision{r, byRef}
}

// at returns the zero revision for an index of -1.
func (p Past) at(i int) revision {
	if i < 0 {
		return revision{}
	}
	return p.revisions[i]
}

func (p Past) current() revision { return p.at(len(p.revisions) - 1) }

// findChange returns the index of the oldest revision since which a value has stayed the same, or -1 without revisions.
func (p Past) findChange(read func(revision) any) int {
	i := len(p.revisions) - 1
	current := read(p.at(i))
	for i > 0 && object.Equal(read(p.revisions[i-1]), current) {
		i--
	}
	return i
}

func (p Past) hasGoodRunBetween(start, end time.Time) bool {
	return slices.ContainsFunc(p.revisions, func(r revision) bool { return r.IsGood() && r.Time.After(start) && !r.Time.After(end) })
}

// attribute makes the revision that has last changed a value the author of an item.
func (p Past) attribute(it item, read func(revision) any) item {
	r := p.at(p.findChange(read))
	it.Revision = r.Number
	it.Time = r.Time
	return it
}

// oncePerRevision remembers the results of read. Each call of revision.body decodes the object again.
func oncePerRevision[T any](read func(revision) T) func(revision) T {
	results := map[int]T{}
	return func(r revision) T {
		if _, isKnown := results[r.Number]; !isKnown {
			results[r.Number] = read(r)
		}
		return results[r.Number]
	}
}

// body is nil if the revision lacks the object, or has only its hash.
func (r revision) body(ref object.Ref) map[string]any { return r.entries[ref].Unfold() }

func (r revision) has(ref object.Ref) bool {
	_, found := r.entries[ref]
	return found
}
