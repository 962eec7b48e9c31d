package rollback

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Run is the failed run.
type Run struct {
	// Plan is the plan of the run. It has the live objects from before the run.
	Plan *plan.Plan
	// Written has the objects that the run has changed in the cluster.
	Written map[object.Ref]bool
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
	// Outliving has the Namespaces and CRDs that the run has created, and that stay. Restrict sets it.
	Outliving []plan.Leftover
	// allowed has the objects that the rollback may write.
	allowed map[object.Ref]bool
	// unwritten has the objects that the run has only added to a record. They leave it again if they are missing,
	// or if another record lists them.
	unwritten map[object.Ref]bool
}

// Rollback plans the rollback of each object that the run has written.
func (r Run) Rollback() Rollback {
	out := Rollback{
		Restoration: newRestoration(Target{HashKey: r.Hasher.Key}, "the record from before the run"),
		ByManifest:  map[string][]object.Object{},
		allowed:     map[object.Ref]bool{},
		unwritten:   map[object.Ref]bool{},
	}
	for _, o := range r.Plan.Objects {
		if !r.Written[o.Ref] {
			out.unwritten[o.Ref] = o.Op == plan.OpCreate && !o.Missing || o.IsNewToRecord
			continue
		}
		entry, manifest := r.findEntryBefore(o)
		if manifest == "" {
			if o.Live != nil {
				out.lose(o.Ref, "the object existed without a record, so it keeps the changes of this run and is recorded")
				continue
			}
			out.allowed[o.Ref] = true // the run has created it, so delete it
			continue
		}
		if entry.LastApplied() == nil {
			out.lose(o.Ref, "the previously applied object is unknown, because the record has only its hash")
			continue
		}
		body := out.reveal(entry, o.Live, o.Desired.Body)
		if containsHash(body) {
			out.lose(o.Ref, "the record has only hashes of some values, and the live object no longer had these values")
			continue
		}
		out.allowed[o.Ref] = true
		out.reportLosses(o)
		if o.Live != nil && !r.Plan.WasReady(o) {
			out.Unready = append(out.Unready, o.Ref)
		}
		out.add(entry, body)
		out.ByManifest[manifest] = append(out.ByManifest[manifest], out.Objects[len(out.Objects)-1])
	}
	return out
}

func (b *Rollback) lose(ref object.Ref, reason string) {
	b.Lost = append(b.Lost, Lost{Ref: ref, Reason: reason})
}

// reportLosses reports the changes that restoring the fields doesn't undo.
func (b *Rollback) reportLosses(o *plan.Object) {
	if o.Op == plan.OpUpdate && slices.ContainsFunc(o.Added, o.Removes) {
		b.lose(o.Ref, "fields that were added by hand were removed, and are not restored")
	}
	switch {
	case o.Op == plan.OpDelete && o.Live != nil, o.Op == plan.OpReplace:
		b.lose(o.Ref, "the object was deleted, so it is recreated from the record as a new object")
	case len(o.OverriddenOwners()) > 0:
		var names []string
		for _, a := range o.OverriddenOwners() {
			names = append(names, a.Manager)
		}
		slices.Sort(names)
		b.lose(o.Ref, "fields were taken from "+strings.Join(slices.Compact(names), ", ")+", and their ownership is not restored")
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
	p.Leftover, p.Notes = nil, nil
	for _, o := range p.Objects {
		o.Strategy.NoWait = o.Strategy.NoWait || slices.Contains(b.Unready, o.Ref)
	}
	for i := range p.Manifests {
		m := &p.Manifests[i]
		m.Gone = slices.DeleteFunc(m.Gone, func(k state.Key) bool { return !b.allowed[k.Ref()] && !b.unwritten[k.Ref()] })
		for _, k := range m.Gone {
			if b.unwritten[k.Ref()] {
				continue
			}
			name := k.Ref().String() + " "
			_, isRestored := b.hidden[k.Ref()]
			if i := slices.IndexFunc(p.Warnings, func(text string) bool { return strings.HasPrefix(text, name) }); i >= 0 && !isRestored { // a guard keeps it
				b.lose(k.Ref(), "it "+strings.TrimPrefix(p.Warnings[i], name))
			}
		}
	}
}
