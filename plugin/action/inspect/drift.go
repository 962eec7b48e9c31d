package inspect

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// foundDrift is the drift of a record, with the objects that were compared.
type foundDrift struct {
	objects map[object.Ref]facts.ObjectDrift
	// unknown is set if the comparison has failed or can't be made.
	unknown string
	notes   []string

	record *state.Record
	live   map[state.Key]inventory.Found
}

// findDrift compares a record with live objects. It reuses the last result while only the status of
// objects changes, as in a rollout.
func (r *Set) findDrift(ctx context.Context, rec *state.Record, live map[state.Key]inventory.Found) *foundDrift {
	switch {
	case !r.Drift || r.pod != nil:
		return &foundDrift{}
	case rec.LastRun.Result == state.ResultRunning:
		return &foundDrift{unknown: inventory.UnrecordedRun}
	}
	r.driftsMu.Lock()
	found := cmp.Or(r.drifts[rec.Address()], &foundDrift{})
	r.drifts[rec.Address()] = found
	r.driftsMu.Unlock()
	hasChanged := func(e state.Entry) bool {
		return !isSameSpec(found.live[e.Key].Object, live[e.Key].Object)
	}
	if found.record != rec || found.unknown != "" || slices.ContainsFunc(rec.Entries, hasChanged) {
		*found = *r.compareRecord(ctx, rec, live)
	}
	found.record = rec
	found.live = live
	return found
}

// isSameSpec reports whether two versions of an object differ at most in their status. Both may be nil.
func isSameSpec(a, b *unstructured.Unstructured) bool {
	if a == nil || b == nil || a == b {
		return a == b
	}
	return a.GetUID() == b.GetUID() && (a.GetResourceVersion() == b.GetResourceVersion() ||
		object.Equal(compare.WithoutStatus(compare.Normalize(a.Object)), compare.WithoutStatus(compare.Normalize(b.Object))))
}

// compareRecord only sends requests for objects that were written since the record found them unchanged.
func (r *Set) compareRecord(ctx context.Context, rec *state.Record, live map[state.Key]inventory.Found) *foundDrift {
	out := &foundDrift{objects: map[object.Ref]facts.ObjectDrift{}}
	comparison := r.newComparison(rec)
	decided := map[object.Ref]bool{}
	for _, e := range rec.Entries {
		ref := e.Key.Ref()
		found := live[e.Key]
		switch {
		case found.Err != nil:
			out.objects[ref] = facts.ObjectDrift{Unknown: found.Err.Error()}
		case found.Object == nil:
			out.objects[ref] = facts.ObjectDrift{IsDeleted: e.ContentHash != "" && inventory.Judge(e, found, rules.Judge{}).Status == inventory.Missing}
		case planner.IsUntouched(e, found.Object, &r.Rules):
		case inventory.HasHashedValues(e):
			hasher, err := r.source.Hasher(ctx, rec.Address())
			comparison.Hasher = hasher
			if err == nil || (e.LastApplied() == nil && errors.Is(err, state.ErrNoHashKey)) { // the original tool hashes without a key
				continue
			}
			out.objects[ref] = facts.ObjectDrift{Unknown: err.Error()}
		default:
			continue
		}
		decided[ref] = true
	}
	rest := rec.Without(decided)
	if len(rest.Entries) > 0 {
		drift, err := comparison.DriftFrom(ctx, rest, live)
		maps.Copy(out.objects, toDrifts(drift, live, cmp.Or(rec.FieldManager, plan.DefaultFieldManager)))
		out.notes = drift.Notes
		if err != nil {
			out.unknown = err.Error()
		}
	}
	return out
}

func toDrifts(
	drift facts.ManifestDrift, live map[state.Key]inventory.Found, manager string,
) map[object.Ref]facts.ObjectDrift {
	out := map[object.Ref]facts.ObjectDrift{}
	for _, o := range drift.Objects {
		switch {
		case o.Status == inventory.Drifted && isWrittenBy(manager, live[o.Key].Object, o.Planned.Differences):
			out[o.Key.Ref()] = facts.ObjectDrift{Unknown: inventory.UnrecordedRun}
		case o.Status == inventory.Drifted:
			out[o.Key.Ref()] = facts.ObjectDrift{Planned: &o.Planned, Added: o.Added}
		case o.Status == inventory.Gone:
			out[o.Key.Ref()] = facts.ObjectDrift{IsDeleted: true}
		default:
			out[o.Key.Ref()] = facts.ObjectDrift{Unknown: o.Reason}
		}
	}
	return out
}

// isWrittenBy reports whether a manager has applied a differing value, and no other manager has written one.
func isWrittenBy(manager string, live *unstructured.Unstructured, differences []plan.Difference) bool {
	if live == nil || slices.ContainsFunc(differences, func(d plan.Difference) bool { return len(d.Authors) > 0 }) {
		return false
	}
	owners, err := compare.Owners(live.Object)
	if err != nil { // without owners, the difference stays drift
		return false
	}
	applied := compare.Ownership{Manager: manager, Entries: owners}.Owned().Leaves()
	return slices.ContainsFunc(differences, func(d plan.Difference) bool {
		for n := len(d.At); n > 0 && d.HasLive; n-- { // an atomic value is owned as a whole
			if applied.Has(d.At[:n]) {
				return true
			}
		}
		return false
	})
}

// newComparison returns a comparison without a hash key.
func (r *Set) newComparison(rec *state.Record) inventory.Comparison {
	return inventory.Comparison{
		Client:      r.Client,
		Rules:       &r.Rules,
		ToolVersion: r.Loader.Version,
		ShowAdded:   r.ShowAdded,
		Secrets:     r.source.Secrets(rec.Address()),
		AddedRemedy: r.source.SuggestRemedies(rec).ForAdded,
	}
}

// CompareWithLive returns the drift of a record, as inventory.Comparison.Drift does.
func (r *Set) CompareWithLive(ctx context.Context, rec *state.Record) (facts.ManifestDrift, error) {
	hasher, keyErr := r.source.Hasher(ctx, rec.Address())
	if keyErr != nil && !hasher.IsKeyLost && slices.ContainsFunc(rec.Entries, inventory.HasHashedValues) {
		r.Loader.Note("manifest %s: values of Secrets can't be compared: %v", rec.Manifest, keyErr)
	}
	comparison := r.newComparison(rec)
	comparison.Hasher = hasher
	return comparison.Drift(ctx, rec)
}
