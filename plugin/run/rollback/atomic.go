package rollback

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Run is the failed run.
type Run struct {
	// Plan is the plan of the run. It has the live objects from before the run.
	Plan *plan.Plan
	// Written has the objects that the run has changed in the cluster.
	Written map[object.Ref]bool
	// Undone has the workloads that another user has rolled back during the run.
	Undone map[object.Ref]bool
	// Interrupted has the earlier runs whose writes are rolled back too, by manifest. Earlier has the secret values
	// that they have kept, by namespace.
	Interrupted map[string]*Interrupted
	Earlier     map[string]mask.Originals
	// Before has the records from before the run, by manifest.
	Before map[string]*state.Record
	// Hasher has the key for the hashes in the records.
	Hasher mask.Hasher
}

// Lost is a change that can't be rolled back.
type Lost struct {
	Ref    object.Ref
	Reason string
}

// String returns one line for a message.
func (l Lost) String() string { return fmt.Sprintf("%s: %s", l.Ref, l.Reason) }

// Rollback defines how the objects of a run return to their previous state.
type Rollback struct {
	*Restoration
	// ByManifest has the desired objects of each manifest.
	ByManifest map[string][]object.Object
	// Lost has the changes that can't be rolled back completely, in the order of the plan.
	Lost []Lost
	// Unready has the objects that weren't ready before the run. The rollback doesn't wait for
	// them.
	Unready []object.Ref
	// LeftAlone has the earlier entries of the workloads that another user has rolled back, by manifest.
	LeftAlone map[string][]state.Entry
	// Outliving has the Namespaces and CRDs that the run has created, and that stay. Restrict sets it.
	Outliving []plan.Leftover
	// allowed has the objects that the rollback may write.
	allowed map[object.Ref]bool
	// unwritten has the objects that the run has only added to a record. They leave it again if they are missing,
	// or if another record lists them.
	unwritten map[object.Ref]bool
}

// Rollback plans the rollback of each object that the run has written, or an interrupted run before it.
func (r Run) Rollback() Rollback {
	out := Rollback{
		Restoration: newRestoration(Destination{HashKey: r.Hasher.Key, Earlier: r.Earlier}, "the record from before the run"),
		ByManifest:  map[string][]object.Object{},
		LeftAlone:   map[string][]state.Entry{},
		allowed:     map[object.Ref]bool{},
		unwritten:   map[object.Ref]bool{},
	}
	for _, o := range r.listObjects() {
		earlier := r.Interrupted[o.Manifest]
		switch {
		case earlier != nil && earlier.Changed.Has(o.Ref):
			out.undo(r, o, earlier.findOrigin(o))
		case r.Written[o.Ref]:
			entry, manifest := r.findEntryBefore(o)
			out.undo(r, o, origin{
				entry:     entry,
				manifest:  manifest,
				isCreated: o.Live == nil,
				wasReady:  o.Live == nil || r.Plan.WasReady(o),
			})
		default:
			out.unwritten[o.Ref] = (o.Op == plan.OpCreate && !o.Missing) || o.IsNewToRecord
		}
	}
	return out
}

// listObjects returns the objects of the plan, and the further ones that interrupted runs have changed.
func (r Run) listObjects() []*plan.Object {
	all := slices.Clone(r.Plan.Objects)
	planned := indexObjects(r.Plan)
	for _, manifest := range slices.Sorted(maps.Keys(r.Interrupted)) {
		earlier := r.Interrupted[manifest]
		for _, ref := range slices.SortedFunc(maps.Keys(earlier.Changed), object.CompareRefs) {
			if planned[ref] == nil {
				all = append(all, &plan.Object{Manifest: manifest, Ref: ref, Live: earlier.Live[ref].Body})
			}
		}
	}
	return all
}

// origin is the state that an object returns to.
type origin struct {
	// manifest gets the object back. It is empty if no record had the entry.
	entry    state.Entry
	manifest string
	// isCreated is set if the object didn't exist. isDeleted is set if an interrupted run has deleted it.
	isCreated, isDeleted bool
	wasReady             bool
}

func (i *Interrupted) findOrigin(o *plan.Object) origin {
	found := origin{isCreated: o.Live == nil || i.Created.Has(o.Ref), wasReady: true}
	if entry, isRecorded := i.Before.Find(o.Ref); isRecorded {
		found.entry = entry
		found.manifest = o.Manifest
		found.isDeleted = o.Live == nil
	}
	return found
}

// undo plans the rollback of one object.
func (b *Rollback) undo(r Run, o *plan.Object, to origin) {
	switch {
	case to.manifest == "" && to.isCreated:
		b.allowed[o.Ref] = true // delete it
		return
	case to.manifest == "":
		b.lose(o.Ref, "the object existed without a record, so it keeps the changes of this run and is recorded")
		return
	case r.Undone[o.Ref]:
		to.entry.UID = string(o.UID)
		b.LeftAlone[to.manifest] = append(b.LeftAlone[to.manifest], to.entry)
		return
	case to.entry.LastApplied() == nil:
		b.lose(o.Ref, "the previously applied object is unknown, because the record has only its hash")
		return
	}
	body := b.revealEarlier(to.entry, b.reveal(to.entry, o.Live, o.Desired.Body), o.Live)
	if containsHash(body) {
		b.lose(o.Ref, "the record has only hashes of some values, and the live object no longer had these values")
		return
	}
	b.allowed[o.Ref] = true
	if to.isDeleted {
		b.lose(o.Ref, recreated)
	} else if r.Written[o.Ref] {
		b.reportLosses(o)
	}
	if !to.wasReady {
		b.Unready = append(b.Unready, o.Ref)
	}
	b.add(to.entry, body)
	b.ByManifest[to.manifest] = append(b.ByManifest[to.manifest], b.Objects[len(b.Objects)-1])
}

func (b *Rollback) lose(ref object.Ref, reason string) {
	b.Lost = append(b.Lost, Lost{Ref: ref, Reason: reason})
}

const recreated = "the object was deleted, so it is recreated from the record as a new object"

// reportLosses reports the changes that restoring the fields doesn't undo.
func (b *Rollback) reportLosses(o *plan.Object) {
	if o.Op == plan.OpUpdate && slices.ContainsFunc(o.Added, o.Removes) {
		b.lose(o.Ref, "fields that were added by hand were removed, and are not restored")
	}
	if (o.Op == plan.OpDelete && o.Live != nil && !o.Handover.StopsFirst()) || o.Op == plan.OpReplace { // a handover loses no claim
		b.lose(o.Ref, recreated)
	}
	var paths, managers []string
	for _, d := range o.Differences {
		if !d.IsForeign() {
			continue
		}
		paths = append(paths, strings.TrimPrefix(d.Path, "."))
		for _, a := range d.Authors {
			managers = appendOnce(managers, a.Manager)
		}
	}
	slices.Sort(managers)
	if len(paths) > 0 {
		author := cmp.Or(wording.List(managers, maxNames), "another user")
		b.lose(o.Ref, o.Scrub(fmt.Sprintf("the run overwrote the change that %s had made to %s, and doesn't restore it",
			author, wording.List(paths, maxNames))))
	}
}

// findEntryBefore returns the entry that any record had for an object, and the manifest that gets the object
// back. That is "" without an entry. The entry of an unfinished apply doesn't count.
func (r Run) findEntryBefore(o *plan.Object) (state.Entry, string) {
	for _, name := range append([]string{o.Manifest}, slices.Sorted(maps.Keys(r.Before))...) {
		e, _ := cmp.Or(r.Before[name], &state.Record{}).Find(o.Ref)
		if e.ContentHash == "" {
			continue
		}
		if !slices.ContainsFunc(r.Plan.Manifests, func(m plan.Manifest) bool { return m.Name == name && m.Moved > 0 }) {
			name = o.Manifest // the other record still lists it
		}
		return e, name
	}
	return state.Entry{}, ""
}

// ListUntouchedWorkloads returns the workloads of a record that the rollback leaves as they are. Its plan must not take
// them for departing ones, which a restored workload would have to wait for.
func (b *Rollback) ListUntouchedWorkloads(rec *state.Record) (refs []object.Ref) {
	for _, e := range rec.Entries {
		ref := e.Key.Ref()
		if kinds.IsWorkload(ref) && !b.allowed[ref] && !b.unwritten[ref] {
			refs = append(refs, ref)
		}
	}
	return refs
}

// Restrict removes objects that the run hasn't written from a plan. The plan won't wait for objects
// that weren't ready before the run.
func (b *Rollback) Restrict(p *plan.Plan) {
	for _, l := range p.Leftover {
		switch {
		case !b.allowed[l.Ref()]:
		case l.Outlives:
			b.Outliving = append(b.Outliving, l)
		default:
			b.lose(l.Ref(), l.Reason)
		}
	}
	p.Objects = slices.DeleteFunc(p.Objects, func(o *plan.Object) bool { return !b.allowed[o.Ref] })
	p.Leftover = nil
	p.Notes = nil
	for _, o := range p.Objects {
		o.Strategy.NoWait = o.Strategy.NoWait || slices.Contains(b.Unready, o.Ref)
	}
	for i := range p.Manifests {
		m := &p.Manifests[i]
		m.Gone = slices.DeleteFunc(m.Gone, func(k state.Key) bool {
			return !b.allowed[k.Ref()] && !b.unwritten[k.Ref()]
		})
		for _, k := range m.Gone {
			if b.unwritten[k.Ref()] {
				continue
			}
			_, isRestored := b.hidden[k.Ref()]
			reason := m.Kept[k.Ref()]
			if reason != "" && !isRestored {
				b.lose(k.Ref(), reason)
			}
		}
	}
}
