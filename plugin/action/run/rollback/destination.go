package rollback

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Destination is the state that a rollback returns to: a revision, or the start of a failed run.
type Destination struct {
	// Name is for messages, such as "revision 3".
	Name string
	// Revision is zero for the start of a run. For several manifests, it has only Leftover.
	history.Revision
	// Entries are the objects of the destination. The key of each names the manifest that gets it.
	Entries []state.Entry
	// Record has the entries that are recorded now.
	Record *state.Record
	// HashKey is the key for the hashes in the entries. It is empty if it is unknown.
	HashKey []byte
	// WasRecorded reports whether an object has ever belonged to the manifest.
	WasRecorded func(object.Ref) bool
	// Replaced are the objects that runs have replaced since the destination.
	Replaced []object.Ref

	// Returned are the objects that runs have taken over since. They get their earlier values, and leave the record.
	Returned []object.Ref
	// Unrecorded are the objects that interrupted runs may have written since, although the record lacks that.
	Unrecorded []object.Ref
	// EarlierCounts has the replicas of the workloads whose autoscalers a failed run has created.
	EarlierCounts map[object.Ref]int64
	// Covers selects the objects of the rollback. The others stay as they are. If it is nil, it selects all.
	Covers func(object.Ref) bool
	// Earlier has the secret values that runs have kept in the cluster, by namespace.
	Earlier map[string]mask.Originals
	// Snapshots has versions of objects with their secret values, which a run has in its memory.
	Snapshots map[object.Ref][]map[string]any
	// RestoresSecrets allows writing the values of Earlier and Snapshots.
	RestoresSecrets bool
	// SkipsLost leaves an object out if its content is lost. Otherwise the object is refused.
	SkipsLost bool
	// DeletesClaims and DeletesDefinitions pass such objects that were added later to the guards against deletions.
	// Otherwise they stay.
	DeletesClaims      bool
	DeletesDefinitions bool

	// IsCurrent is set for the newest revision. The rollback then overwrites drift.
	IsCurrent bool
	// Jobs has the exceptions to the rule that Jobs stay.
	Jobs JobChoices
	// Hooks has the lasting objects of hooks that have changed since. HasLaterHooks is set if any hook has run since.
	Hooks         []HookChange
	HasLaterHooks bool
	// uninstalled has the manifests that had no objects then.
	uninstalled sets.Set[string]
	// holders has all manifests that get an object. Only Join sets it.
	holders map[object.Ref][]string
	// live has the objects that were read, by family, and passwords their passwords. Only Restore sets them.
	live      map[object.Ref][]map[string]any
	passwords func() mask.Passwords
}

// FindRevision returns a revision as a destination, with the settings for the record after the rollback. records
// are those of the run, by manifest.
func FindRevision(past *history.History, number int, records map[string]*state.Record) (Destination, error) {
	rec := records[past.Manifest]
	revision, err := past.Find(number)
	if err != nil {
		return Destination{}, err
	}
	if revision.Settings.IsRejected {
		return Destination{}, fmt.Errorf("revision %d ended before its first write, so it has no objects of its own: choose another one", number)
	}
	entries, err := past.Objects(number)
	if err != nil {
		return Destination{}, err
	}
	returned := sets.New(past.ListTakenAfter(number)...)
	// An earlier rollback may have returned an object. One that has only moved to another manifest still needs that.
	entries = slice.Reject(entries, func(e state.Entry) bool { return returned.Has(e.Key.Ref()) && !isInAnyRecord(records, e.Key.Ref()) })
	for i, e := range entries {
		entries[i].RanBefore = revision.Settings.RanBefore[e.Key.Ref().String()]
	}
	unrecorded, err := listUnrecordedAfter(past, number, entries)
	if err != nil {
		return Destination{}, err
	}
	timeline := Timeline(past.Revisions)
	if revision.Imported != "" { // it was made without these settings
		now := timeline.Current().Settings
		revision.Settings.Rules = now.Rules
		revision.Settings.RecreateRuns = now.RecreateRuns
	}
	revision.Settings.RestartsStale = slices.ContainsFunc(timeline, func(r history.Revision) bool {
		return r.Number >= number && r.Settings.RestartsStale
	})
	revision.Settings.Renderings = timeline.RestoreRenderings(revision, rec)
	return Destination{
		Name:        fmt.Sprintf("revision %d", number),
		Revision:    revision,
		Entries:     entries,
		Record:      rec,
		WasRecorded: past.HasHad,
		Replaced:    timeline.listReplacedAfter(number),
		Returned:    returned.UnsortedList(),
		Unrecorded:  unrecorded,
		IsCurrent:   number == timeline.Current().Number,
		Hooks:       findHookChanges(past, number),

		HasLaterHooks: timeline.hasHooksAfter(number),
	}, nil
}

func isInAnyRecord(records map[string]*state.Record, ref object.Ref) bool {
	for _, rec := range records {
		if _, found := rec.Find(ref); found {
			return true
		}
	}
	return false
}

// InNamespace returns a value for Covers. It selects one installation of a record that has two.
func InNamespace(namespace string) func(object.Ref) bool {
	return func(ref object.Ref) bool { return kinds.FindNamespace(ref) == namespace }
}

func (d Destination) covers(ref object.Ref) bool { return d.Covers == nil || d.Covers(ref) }

// HasCoveredObjects reports whether the run of the revision has applied any object that Covers selects.
func (d Destination) HasCoveredObjects() bool {
	leftover := sets.New(d.Leftover...)
	return slices.ContainsFunc(d.sortEntries(), func(e state.Entry) bool { return !leftover.Has(e.Key.Ref()) })
}

// ListReplaceable returns the objects that the rollback may replace without a flag. Consent to replace an object covers
// undoing that replacement, unless the object itself holds data.
func (d Destination) ListReplaceable() sets.Set[object.Ref] {
	refs := slices.Clone(d.Replaced)
	for _, e := range d.Record.Entries {
		// No flag replaces a StatefulSet, and the revisions of format 3 don't list their replacements.
		isStatefulSet := e.Key.Ref().GroupKind() == kinds.StatefulSet
		if isStatefulSet && fields.TextAt(e.LastApplied(), "metadata", "annotations", plan.RecreateAnnotation) == "true" {
			refs = append(refs, e.Key.Ref())
		}
	}
	return sets.New(slice.Reject(refs, prune.IsProtected)...)
}

// ToRead returns the entries whose live objects Restore needs.
func (d Destination) ToRead() []state.Entry {
	own := slice.Filter(d.sortEntries(), func(e state.Entry) bool {
		return kinds.IsDefinition(e.Key.Ref()) || isSecret(e.Key.Ref()) || containsHash(e.LastApplied())
	})
	jobs := slice.Filter(slices.Concat(d.Entries, d.Record.Entries), func(e state.Entry) bool {
		return isJob(e.Key.Ref()) && d.covers(e.Key.Ref())
	})
	for _, h := range d.listReadHooks() {
		own = append(own, h.Later)
	}
	return slices.Concat(own, jobs, d.listSuccessors())
}

func (d Destination) isUninstalled(manifest string) bool { return d.uninstalled.Has(manifest) }

// ListFollowers returns the entries with fields that belong to the values of a Secret.
func (d Destination) ListFollowers() []state.Entry {
	return slice.Filter(d.sortEntries(), func(e state.Entry) bool {
		body := e.LastApplied()
		followsSecret := hasBundle(body) || len(listChecksums(e.Key.Ref(), body)) > 0
		return followsSecret && !kinds.IsDefinition(e.Key.Ref())
	})
}

// sortEntries returns the covered entries in the order of their apply.
func (d Destination) sortEntries() []state.Entry {
	covered := slice.Filter(d.Entries, func(e state.Entry) bool { return d.covers(e.Key.Ref()) })
	slices.SortStableFunc(covered, func(a, b state.Entry) int { return cmp.Compare(a.Order, b.Order) })
	return covered
}
