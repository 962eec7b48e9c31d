package run

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// updateFormerOwners removes objects from the records of other manifests after this run has taken
// them over with --force-conflicts. A record that can't be written keeps them. Its manifest still
// can't change or delete them, since the label of an object names the new owner.
func (r *Run) updateFormerOwners(ctx context.Context, result apply.Result) {
	written, taken := findWrittenObjects(result), map[string][]object.Ref{}
	for _, o := range r.planned.Plan.Objects {
		if o.TakenFrom != "" && written[o.Ref] {
			taken[o.TakenFrom] = append(taken[o.TakenFrom], o.Ref)
		}
	}
	for _, manifest := range slices.Sorted(maps.Keys(taken)) {
		names := make([]string, 0, len(taken[manifest]))
		for _, ref := range taken[manifest] {
			names = append(names, ref.String())
		}
		list := strings.Join(names, ", ")
		if err := r.removeEntries(ctx, manifest, taken[manifest]); err != nil {
			r.host.Warn("%s: taken over, but the record of manifest %s still lists it: %v", list, manifest, err)
			continue
		}
		r.host.Say("Taken over from manifest %s: %s.", manifest, list)
	}
}

// removeEntries removes objects from the record of a manifest that isn't part of the run.
func (r *Run) removeEntries(ctx context.Context, manifest string, refs []object.Ref) error {
	store := r.host.StoreFor(r.planned.client, r.planned.loaded.Target())
	rec, err := store.Read(ctx, manifest)
	if err != nil {
		return err
	}
	return r.host.RewriteRecord(ctx, store, rec, r.options.Operation, func(s *state.Session) error {
		for _, ref := range refs {
			if e, listed := rec.Find(ref); listed {
				s.Removed(e.Key)
			}
		}
		return nil
	})
}
