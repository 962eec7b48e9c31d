package rollback

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Interrupted has the writes of the interrupted runs that an atomic run continues.
type Interrupted struct {
	// Revision is the newest of these runs.
	Revision history.Revision
	// Changed has the objects that they have written or were going to write. Created has those that didn't exist.
	Changed, Created sets.Set[object.Ref]
	// TakenOver are those that no record had. Before has their values from then.
	TakenOver sets.Set[object.Ref]
	// Replaced are the objects that they have replaced, or were going to replace.
	Replaced []object.Ref
	// Before is the record before the first of them. Last has the changed entries after the newest.
	Before *state.Record
	Last   []state.Entry
	// Live has the changed objects at the start of the atomic run. The caller reads them.
	Live map[object.Ref]Live
}

// FindInterrupted returns the interrupted applies that directly precede a revision, or nil.
func FindInterrupted(past *history.History, number int, isApply func(history.Revision) bool) (*Interrupted, error) {
	earlier := slice.Filter(past.ListStarted(), func(r history.Revision) bool { return r.Number < number })
	first := len(earlier)
	isInterruptedApply := func(r history.Revision) bool {
		return r.Result == history.Interrupted && r.Imported == "" && isApply(r)
	}
	for first > 0 && isInterruptedApply(earlier[first-1]) {
		first--
	}
	if first == len(earlier) {
		return nil, nil
	}
	before, err := past.Before(earlier[first].Number)
	if first > 0 && earlier[first-1].IsGood() { // the history may have dropped the runs between the two
		before, err = past.Objects(earlier[first-1].Number)
	}
	if err != nil {
		return nil, err
	}
	found := &Interrupted{
		Before:  state.RecordOf(past.Manifest, before),
		Changed: sets.New[object.Ref](),
		Created: sets.New[object.Ref](),
	}
	if first > 0 {
		found.TakenOver = sets.New(past.ListTakenAfter(earlier[first-1].Number)...)
	}
	for _, r := range earlier[first:] {
		entries, err := past.Objects(r.Number)
		if err != nil {
			return nil, err
		}
		found.add(r, entries)
	}
	return found, nil
}

// listUnrecordedAfter returns the objects for which an interrupted run had other content than an earlier revision.
func listUnrecordedAfter(past *history.History, number int, earlier []state.Entry) ([]object.Ref, error) {
	found := &Interrupted{Before: state.RecordOf(past.Manifest, earlier), Changed: sets.New[object.Ref](), Created: sets.New[object.Ref]()}
	for _, r := range past.ListStarted() {
		if r.Number <= number || r.Result != history.Interrupted {
			continue
		}
		entries, err := past.Objects(r.Number)
		if err != nil {
			return nil, err
		}
		found.add(r, entries)
	}
	return found.Changed.UnsortedList(), nil
}

// add notes a run with the entries after it.
func (i *Interrupted) add(r history.Revision, entries []state.Entry) {
	after := state.RecordOf(i.Before.Manifest, entries)
	for _, e := range i.Before.Entries {
		if _, stays := after.Find(e.Key.Ref()); !stays {
			i.Changed.Insert(e.Key.Ref())
		}
	}
	i.Revision = r
	i.Replaced = append(i.Replaced, r.Settings.Replaced...)
	i.Created.Insert(r.Settings.Unfinished.Created...)
	i.Last = slice.Filter(entries, func(e state.Entry) bool {
		old, _ := i.Before.Find(e.Key.Ref())
		return old.ContentHash != e.ContentHash
	})
	for _, e := range i.Last {
		i.Changed.Insert(e.Key.Ref())
	}
}

// ToRead returns the entries of the objects for Live.
func (i *Interrupted) ToRead() []state.Entry {
	earlier := slice.Filter(i.Before.Entries, func(e state.Entry) bool { return i.Changed.Has(e.Key.Ref()) })
	added := slice.Filter(i.Last, func(e state.Entry) bool {
		_, isKnown := i.Before.Find(e.Key.Ref())
		return !isKnown
	})
	return slices.Concat(earlier, added)
}

// ListLastObjects returns the objects that the newest interrupted run has changed, as it wanted them. p is the plan of
// the atomic run. isComplete is false if that run is known to have left one out, or if the content of one is unknown.
func (i *Interrupted) ListLastObjects(p *plan.Plan, hashKey []byte) (wanted *Restoration, isComplete bool) {
	wanted = newRestoration(Destination{Name: "the interrupted run", HashKey: hashKey}.withLive(i.Live))
	planned := indexObjects(p)
	for _, e := range i.Last {
		live := i.Live[e.Key.Ref()].Body
		body := wanted.fillPasswords(e, wanted.reveal(e, live), live)
		o := planned[e.Key.Ref()]
		if o != nil && strings.HasPrefix(o.ContentHash, e.ContentHash) {
			body = o.Desired.Body
		}
		if len(body) == 0 || containsHash(body) {
			return wanted, false
		}
		wanted.add(e, body)
	}
	return wanted, !i.Revision.Settings.Unfinished.HasUnwritten
}

func indexObjects(p *plan.Plan) map[object.Ref]*plan.Object {
	index := map[object.Ref]*plan.Object{}
	for _, o := range p.Objects {
		index[o.Ref] = o
	}
	return index
}
