package inspect

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Drift is a difference between a live object and its last-applied body in the record. This file finds it for status.

// recordDrift is the drift of the objects of one record.
type recordDrift struct {
	// objects may lack an object without drift.
	objects map[object.Ref]facts.ObjectDrift
	// unknown is the reason why the record couldn't be compared, or "".
	unknown string
	notes   []string
}

// cachedDrift is a result with the inputs that it was computed from.
type cachedDrift struct {
	record *state.Record
	live   map[state.Key]inventory.Found
	result recordDrift
}

// findDrift compares a record with its live objects. status --watch calls it at each change of an object. So it reuses
// the last result if only the status of objects has changed, as in a rollout.
func (r *Set) findDrift(ctx context.Context, rec *state.Record, live map[state.Key]inventory.Found) recordDrift {
	isWanted := r.Drift && r.pod == nil // the status of a single Pod shows no drift
	if !isWanted {
		return recordDrift{}
	}
	if rec.LastRun.Result == state.ResultRunning {
		return recordDrift{unknown: inventory.UnrecordedRun}
	}

	r.driftsMu.Lock()
	cached := r.drifts[rec.Address()]
	r.driftsMu.Unlock()

	result := cached.result
	if !cached.isValidFor(rec, live) {
		result = r.compareRecord(ctx, rec, live)
	}

	r.driftsMu.Lock()
	defer r.driftsMu.Unlock()
	r.drifts[rec.Address()] = cachedDrift{record: rec, live: live, result: result}
	return result
}

// isValidFor is false after a failed comparison, so that the next call tries again.
func (c cachedDrift) isValidFor(rec *state.Record, live map[state.Key]inventory.Found) bool {
	if c.record != rec || c.result.unknown != "" {
		return false
	}
	for _, e := range rec.Entries {
		if !isEqualExceptStatus(c.live[e.Key].Object, live[e.Key].Object) {
			return false
		}
	}
	return true
}

// isEqualExceptStatus compares two versions of an object. nil stands for a missing object.
func isEqualExceptStatus(a, b *unstructured.Unstructured) bool {
	if a == nil || b == nil || a == b {
		return a == b
	}
	if a.GetUID() != b.GetUID() {
		return false
	}
	if a.GetResourceVersion() == b.GetResourceVersion() {
		return true
	}
	return object.Equal(compare.WithoutStatus(compare.Normalize(a.Object)), compare.WithoutStatus(compare.Normalize(b.Object)))
}

// compareRecord decides about as many objects as it can without a request, and then compares the fields of the others.
func (r *Set) compareRecord(ctx context.Context, rec *state.Record, live map[state.Key]inventory.Found) recordDrift {
	out := recordDrift{objects: map[object.Ref]facts.ObjectDrift{}}
	for _, e := range rec.Entries {
		drift, isDecided := r.decideByMetadata(e, live[e.Key])
		if isDecided {
			out.objects[e.Key.Ref()] = drift
		}
	}

	// The record has only hashes of secret values. Comparing them needs the key of the hashes.
	comparison := r.newComparison(rec)
	hashed := slice.Filter(out.selectUndecided(rec).Entries, inventory.HasHashedValues)
	if len(hashed) > 0 {
		hasher, keyErr := r.source.Hasher(ctx, rec.Address())
		comparison.Hasher = hasher
		for _, e := range hashed {
			if !canCompareHashes(e, keyErr) {
				out.objects[e.Key.Ref()] = facts.ObjectDrift{Unknown: keyErr.Error()}
			}
		}
	}

	undecided := out.selectUndecided(rec)
	if len(undecided.Entries) == 0 {
		return out
	}
	drift, err := comparison.DriftFrom(ctx, undecided, live)
	if err != nil { // the objects that could be compared still count
		out.unknown = err.Error()
	}
	out.notes = drift.Notes
	ourManager := cmp.Or(rec.FieldManager, plan.DefaultFieldManager)
	for _, o := range drift.Objects {
		out.objects[o.Key.Ref()] = toObjectDrift(o, live[o.Key].Object, ourManager)
	}
	return out
}

// decideByMetadata decides about an object that is unreadable, missing, or not written since the last apply.
func (r *Set) decideByMetadata(e state.Entry, live inventory.Found) (drift facts.ObjectDrift, isDecided bool) {
	if live.Err != nil {
		return facts.ObjectDrift{Unknown: live.Err.Error()}, true
	}
	if live.Object == nil {
		wasApplied := e.ContentHash != ""
		shouldExist := inventory.Judge(e, live, rules.Judge{}).Status == inventory.Missing
		return facts.ObjectDrift{IsDeleted: wasApplied && shouldExist}, true
	}
	if planner.IsUntouched(e, live.Object, &r.Rules) {
		return facts.ObjectDrift{}, true
	}
	return facts.ObjectDrift{}, false
}

// selectUndecided returns a copy of the record with only the entries that have no result yet.
func (d recordDrift) selectUndecided(rec *state.Record) *state.Record {
	decided := map[object.Ref]bool{}
	for ref := range d.objects {
		decided[ref] = true
	}
	return rec.Without(decided)
}

// canCompareHashes takes the error of reading the key. An entry without a body needs no key. It comes from the original
// tazuna, which hashes whole objects without one.
func canCompareHashes(e state.Entry, keyErr error) bool {
	if keyErr == nil {
		return true
	}
	return e.LastApplied() == nil && errors.Is(keyErr, state.ErrNoHashKey)
}

// toObjectDrift converts the result of comparing an object's fields. live may be nil.
func toObjectDrift(o facts.DriftedObject, live *unstructured.Unstructured, ourManager string) facts.ObjectDrift {
	if o.Status == inventory.Gone {
		return facts.ObjectDrift{IsDeleted: true}
	}
	if o.Status != inventory.Drifted {
		return facts.ObjectDrift{Unknown: o.Reason}
	}
	// A run writes the objects before it saves the record. Until then, its own changes look like drift.
	if isOnlyChangedBy(ourManager, live, o.Planned.Differences) {
		return facts.ObjectDrift{Unknown: inventory.UnrecordedRun}
	}
	return facts.ObjectDrift{Planned: &o.Planned, Added: o.Added}
}

// isOnlyChangedBy reports whether a field manager owns one of the differing fields, and no other manager has written any.
func isOnlyChangedBy(manager string, live *unstructured.Unstructured, differences []plan.Difference) bool {
	hasOtherAuthor := func(d plan.Difference) bool { return len(d.Authors) > 0 }
	if live == nil || slices.ContainsFunc(differences, hasOtherAuthor) {
		return false
	}
	owners, err := compare.Owners(live.Object)
	if err != nil { // without readable managedFields, the difference counts as drift
		return false
	}
	owned := compare.Ownership{Manager: manager, Entries: owners}.Owned().Leaves()
	return slices.ContainsFunc(differences, func(d plan.Difference) bool {
		return d.HasLive && hasPathOrParent(owned, d.At)
	})
}

// hasPathOrParent also looks at the parents, because a manager owns an atomic list or map as a whole.
func hasPathOrParent(set *fieldpath.Set, path fieldpath.Path) bool {
	for length := len(path); length > 0; length-- {
		if set.Has(path[:length]) {
			return true
		}
	}
	return false
}

// newComparison returns a comparison without a hash key.
func (r *Set) newComparison(rec *state.Record) inventory.Comparison {
	return inventory.Comparison{
		Client:      r.Client,
		Rules:       &r.Rules,
		ToolVersion: r.Loader.Version,
		ShowAdded:   r.ShowAdded,
		Masker:      r.Loader.Masker(false).WithSecrets(r.source.Secrets(rec.Address())),
		AddedRemedy: r.source.SuggestRemedies(rec).ForAdded,
	}
}

// maxComparedRecords limits the records that are compared at a time, since each comparison holds a whole plan.
const maxComparedRecords = 32

// CompareWithLive reads the live objects of all records, and compares their fields. Unlike findDrift, it keeps no
// result. It returns the drift of all records, also if some can't be compared.
func (r *Set) CompareWithLive(ctx context.Context) ([]facts.ManifestDrift, error) {
	var selected []comparedRecord
	var readable []*state.Record
	for _, at := range r.Records {
		rec, err := r.Read(ctx, at)
		if err == nil && r.IsFilteredOut(rec) {
			continue
		}
		selected = append(selected, comparedRecord{at, rec, err})
		if err == nil {
			readable = append(readable, rec)
		}
	}
	awaitSnapshot := cluster.ReadAhead(func() (*inventory.Snapshot, error) {
		return inventory.ReadSnapshot(ctx, r.Client, readable, &r.Rules)
	})
	comparisons := r.prepareComparisons(ctx, readable)
	snapshot, snapshotErr := awaitSnapshot()

	list := make([]facts.ManifestDrift, len(selected))
	failed := cluster.TryEachBounded(maxComparedRecords, selected, func(i int, c comparedRecord) error {
		err := cmp.Or(c.readErr, snapshotErr)
		if err == nil {
			list[i], err = comparisons[c.record].Drift(ctx, c.record, snapshot)
		}
		list[i].Failed = err != nil
		list[i].Manifest = c.at.Manifest
		list[i].Environment = r.ShownEnvironment(c.at)
		return err
	})
	return list, errors.Join(failed...)
}

type comparedRecord struct {
	at      state.Address
	record  *state.Record
	readErr error
}

// prepareComparisons returns a comparison with the hash key for each record.
func (r *Set) prepareComparisons(ctx context.Context, records []*state.Record) map[*state.Record]inventory.Comparison {
	comparisons := map[*state.Record]inventory.Comparison{}
	for _, rec := range records {
		hasher, keyErr := r.source.Hasher(ctx, rec.Address())
		if keyErr != nil && !hasher.IsKeyLost && slices.ContainsFunc(rec.Entries, inventory.HasHashedValues) {
			r.Loader.Note("manifest %s: values of Secrets can't be compared: %v", rec.Manifest, keyErr)
		}
		comparison := r.newComparison(rec)
		comparison.Hasher = hasher
		comparisons[rec] = comparison
	}
	return comparisons
}
