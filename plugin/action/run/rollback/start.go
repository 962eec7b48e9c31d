package rollback

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// FailedRun is an apply that --atomic rolls back.
type FailedRun struct {
	// Plan is the plan of the run. It has the live objects from before the run.
	Plan *plan.Plan
	// Written has the objects that the run has changed in the cluster.
	Written map[object.Ref]bool
	// Undone has the workloads that another user has rolled back during the run.
	Undone map[object.Ref]bool
	// Interrupted has the earlier runs whose writes are rolled back too, by manifest.
	Interrupted map[string]*Interrupted
	// Before has the records from before the run, by manifest.
	Before map[string]*state.Record
	// FromHelm has the objects of the releases that the run takes over, as Helm has deployed them.
	FromHelm map[object.Ref]state.Entry
	// Hooks are those that have run, and HookChanges has the lasting objects that they have written.
	Hooks       []object.Ref
	HookChanges []HookChange
	// HookSnapshots has those objects from before the run.
	HookSnapshots map[object.Ref]map[string]any
	// Hasher is that of the files.
	Hasher mask.Hasher
}

// Start is the state of the written objects before a failed run.
type Start struct {
	// Lost has the changes that can't be rolled back completely.
	Lost []IrreversibleChange
	// LeftAlone has the earlier entries of the workloads that another user has rolled back, by manifest.
	LeftAlone map[string][]state.Entry
	// Outliving has the Namespaces and CRDs that the run has created, and that stay. Review sets it.
	Outliving []plan.Leftover

	run FailedRun
	// entries, snapshots, replaced and counts are those of the Destination.
	entries   []state.Entry
	snapshots map[object.Ref][]map[string]any
	replaced  []object.Ref
	counts    map[object.Ref]int64
	// writable has the objects that the rollback may write. It deletes those without an entry.
	writable sets.Set[object.Ref]
	// onlyRecorded has the objects that the run has added to a record without a write. They leave it again if they are
	// missing, or if another record lists them.
	onlyRecorded sets.Set[object.Ref]
	// unready has the objects that weren't ready before the run. The rollback doesn't wait for them.
	unready []object.Ref
	// takenOver has the objects that existed without a record, and that stay in it. Those of an existing record are
	// returned instead, or the next --prune of its earlier files would delete them.
	takenOver, returned []object.Ref
	// definitions keep the version that the run has written. Review sets it.
	definitions []object.Ref
	// retained has the notes about workloads that protect their data, and notes those about Jobs and edits that stay. jobs
	// have run. Review sets them.
	retained, notes plan.Findings
	jobs            []object.Ref
	// leftover is that of the plan, which Confine empties.
	leftover []plan.Leftover
}

// FindStart finds the earlier state of each object that the run has changed, or an interrupted run before it.
func (r FailedRun) FindStart() *Start {
	s := &Start{
		LeftAlone:    map[string][]state.Entry{},
		run:          r,
		counts:       r.findEarlierCounts(),
		snapshots:    map[object.Ref][]map[string]any{},
		writable:     sets.New[object.Ref](),
		onlyRecorded: sets.New[object.Ref](),
	}
	for ref, live := range r.HookSnapshots {
		s.snapshots[ref] = []map[string]any{live}
	}
	for _, earlier := range r.Interrupted {
		s.replaced = append(s.replaced, earlier.Replaced...)
	}
	for _, o := range r.listObjects() {
		earlier := r.Interrupted[o.Manifest]
		_, isNewlyScaled := s.counts[o.Ref]
		switch {
		case earlier != nil && earlier.Changed.Has(o.Ref):
			s.add(o, earlier.findOrigin(o))
		case r.Written[o.Ref], isNewlyScaled && !o.Ownership.IsNewToRecord:
			s.add(o, r.findOrigin(o))
		case o.Ownership.IsNewToRecord && o.Ownership.Untracked && r.canReturn(o):
			s.add(o, r.findOrigin(o))
		case o.IsFirstCreation(), o.Ownership.IsNewToRecord && !o.Ownership.Untracked:
			s.onlyRecorded.Insert(o.Ref)
		}
	}
	return s
}

// findEarlierCounts returns the replicas that the targets of the run's new autoscalers had before it. They may have changed
// without a write of the run.
func (r FailedRun) findEarlierCounts() map[object.Ref]int64 {
	planned := indexObjects(r.Plan)
	counts := map[object.Ref]int64{}
	for _, o := range r.Plan.Objects {
		target, scales := links.FindScaled(o.Ref, o.Desired.Body)
		if !scales || o.Live != nil || !r.Written[o.Ref] || planned[target] == nil {
			continue
		}
		if count, hasCount := (object.Path{"spec", "replicas"}).In(planned[target].Live).(int64); hasCount {
			counts[target] = count
		}
	}
	return counts
}

// NewDestination returns the start as the destination of a rollback. recorded are the entries that the written
// records have now.
func (s *Start) NewDestination(recorded []state.Entry) Destination {
	earlier := state.RecordOf("", s.entries)
	uninstalled := sets.New[string]()
	var unrecorded []object.Ref
	for _, earlier := range s.run.Interrupted {
		unrecorded = append(unrecorded, earlier.Changed.UnsortedList()...)
	}
	for name, rec := range s.run.Before {
		if interrupted := s.run.Interrupted[name]; !rec.Exists || (interrupted != nil && len(interrupted.Before.Entries) == 0) {
			uninstalled.Insert(name)
		}
	}
	return Destination{
		Name:    "the start of the run",
		Entries: s.entries,
		Record:  state.RecordOf("", recorded),
		HashKey: s.run.Hasher.Key,
		Covers:  s.writable.Union(s.onlyRecorded).Has,
		WasRecorded: func(ref object.Ref) bool {
			_, found := earlier.Find(ref)
			return found
		},
		Replaced:           s.replaced,
		Returned:           s.returned,
		Unrecorded:         unrecorded,
		EarlierCounts:      s.counts,
		Snapshots:          s.snapshots,
		RestoresSecrets:    true,
		SkipsLost:          true,
		DeletesClaims:      true,
		DeletesDefinitions: true,
		Hooks:              s.run.HookChanges,
		uninstalled:        uninstalled,
	}
}

// listObjects returns the objects of the plan, and the further ones that interrupted runs have changed.
func (r FailedRun) listObjects() []*plan.Object {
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
	// entry is zero if the state is unknown. manifest gets the object back.
	entry    state.Entry
	manifest string
	// isCreated is set if neither the cluster nor a record had the object.
	isCreated bool
	// isDeleted is set if an interrupted run has deleted the object.
	isDeleted bool
	// isFromInterrupted is set if an interrupted run has changed the object, or was going to.
	isFromInterrupted bool
	// isTakenOver is set if the entry has the live values from before the run.
	isTakenOver bool
	wasReady    bool
}

func (r FailedRun) findOrigin(o *plan.Object) origin {
	wasMissing := o.Live == nil && o.Past.JobEnd != readiness.JobFailed
	found := origin{manifest: o.Manifest, wasReady: wasMissing || r.Plan.WasReady(o)}
	entry, manifest := r.findEntryBefore(o)
	needsLiveValues := o.Handover.IsCurrentHolder && !entry.HasBody() // otherwise its host or port would stay without an owner
	switch {
	case manifest != "" && !needsLiveValues:
		found.entry = entry
		found.entry.JobEnd = o.Past.JobEnd
		if isJob(o.Ref) && o.Live != nil { // a Job that hadn't succeeded must run again
			found.entry.JobEnd = ""
			found.entry.Awaited = readiness.FindCondition(o.Live, "Complete").Status != "True"
		}
		found.manifest = manifest
	case o.Err != nil: // it may have existed
	case o.Live == nil:
		found.isCreated = true
	case o.IsRemovedFromFiles() && manifest != "":
		found.entry = describeDeleted(o, entry, r.Hasher)
	case o.IsRemovedFromFiles():
		found.entry = r.FromHelm[o.Ref]
	default:
		found.entry, found.isTakenOver = describeEarlier(o, r.Hasher)
	}
	return found
}

func (i *Interrupted) findOrigin(o *plan.Object) origin {
	entry, isRecorded := i.Before.Find(o.Ref)
	return origin{
		entry:             entry,
		manifest:          o.Manifest,
		isCreated:         !isRecorded && (o.Live == nil || i.Created.Has(o.Ref)),
		isDeleted:         isRecorded && o.Live == nil,
		wasReady:          true,
		isFromInterrupted: true,
		isTakenOver:       i.TakenOver.Has(o.Ref),
	}
}

// findEntryBefore returns the entry that any record had for an object, and the manifest that gets the object
// back. That is "" without an entry. The entry of an unfinished apply doesn't count.
func (r FailedRun) findEntryBefore(o *plan.Object) (state.Entry, string) {
	for _, name := range append([]string{o.Manifest}, slices.Sorted(maps.Keys(r.Before))...) {
		e, _ := cmp.Or(r.Before[name], &state.Record{}).Find(o.Ref)
		if e.ContentHash == "" {
			continue
		}
		hasLostObjects := func(m plan.Manifest) bool { return m.Name == name && m.Moved > 0 }
		if slices.ContainsFunc(r.Plan.Manifests, hasLostObjects) {
			return e, name
		}
		return e, o.Manifest // the other record still lists it
	}
	return state.Entry{}, ""
}

// add notes the state that one object returns to.
func (s *Start) add(o *plan.Object, to origin) {
	switch {
	case to.isCreated:
		s.writable.Insert(o.Ref)
	case to.entry.ContentHash == "":
		s.lose(o.Ref, "it had no record, and its earlier values are unknown")
	case s.run.Undone[o.Ref]:
		to.entry.UID = string(o.UID)
		s.LeftAlone[to.manifest] = append(s.LeftAlone[to.manifest], to.entry)
	case !to.entry.HasBody():
		s.lose(o.Ref, "the previously applied object is unknown, because the record has only its hash")
	default:
		s.addEntry(o, to)
		s.noteLosses(o, to)
	}
}

func (s *Start) addEntry(o *plan.Object, to origin) {
	to.entry.Key.Manifest = to.manifest
	to.entry.Key.Namespace = o.Ref.Namespace // the original tool gives cluster-scoped objects a namespace
	s.entries = append(s.entries, to.entry)
	s.writable.Insert(o.Ref)
	s.snapshots[o.Ref] = []map[string]any{o.Live, o.Desired.Body}
	if o.Op == plan.OpReplace {
		s.replaced = append(s.replaced, o.Ref)
	}
	switch {
	case to.isTakenOver && s.run.canReturn(o):
		s.returned = append(s.returned, o.Ref)
	case to.isTakenOver:
		s.takenOver = append(s.takenOver, o.Ref)
	}
	if !to.wasReady && !isJob(o.Ref) {
		s.unready = append(s.unready, o.Ref)
	}
}

// canReturn reports whether the undo of a takeover takes an object out of the record. The objects of Helm's releases stay,
// since only state forget hands their fields back.
func (r FailedRun) canReturn(o *plan.Object) bool {
	_, isOfHelm := r.FromHelm[o.Ref]
	return !isOfHelm && r.Before[o.Manifest] != nil && r.Before[o.Manifest].Exists
}
