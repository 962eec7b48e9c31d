package run

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func (setup *runSetup) readHashKeyAhead(ctx context.Context) {
	store := setup.store
	setup.hashKey = cluster.ReadAhead(func() ([]byte, error) { return store.HashKey(ctx, false) })
}

// awaitHashKey returns the key for the records that were read. A key never changes. But another run may have
// created it after the early request, and then written a record with it.
func (planIn *planInput) awaitHashKey(ctx context.Context) ([]byte, error) {
	if planIn.setup.hashKey == nil {
		return planIn.setup.store.HashKey(ctx, false)
	}
	key, err := planIn.setup.hashKey()
	lacksNeededKey := errors.Is(err, state.ErrNoHashKey) &&
		slices.ContainsFunc(slices.Collect(maps.Values(planIn.records)), hasKeyedHashes)
	if lacksNeededKey {
		return planIn.setup.store.HashKey(ctx, false)
	}
	return key, err
}

func hasKeyedHashes(rec *state.Record) bool {
	hasHashes := slices.ContainsFunc(rec.Renderings, func(r state.Rendering) bool {
		return r.Overrides != nil || (r.Hooks != nil && len(r.Hooks.Hashes) > 0)
	})
	return hasHashes || slices.ContainsFunc(rec.Entries, inventory.HasHashedValues)
}

// ensureHashKey creates the cluster's key for hashes, if the plan has secret values.
func (base *basePlan) ensureHashKey(ctx context.Context) error {
	if len(base.planIn.hasher.Key) > 0 || !base.Plan.NeedsHashKey() {
		return nil
	}
	return base.createHashKey(ctx)
}

func (base *basePlan) createHashKey(ctx context.Context) error {
	key, err := base.setup.store.WithLabels(base.planIn.findSharedLabels()).HashKey(ctx, true)
	if err != nil {
		return err
	}
	base.planIn.hasher.Key = key
	base.planIn.hasher.IsKeyLost = false
	base.result.Planner.Hasher = base.planIn.hasher
	return base.Plan.Rehash(base.planIn.hasher)
}

// ensureHashKeyForFiles also creates the key for the hashes of hooks, of overrides and of Helm's values. A run can
// do without these.
func (f *filesInput) ensureHashKeyForFiles(ctx context.Context, base *basePlan, remarks *plan.Findings) error {
	if err := base.ensureHashKey(ctx); err != nil {
		return err
	}
	hasHooks := f.releases().HasHooksToHash()
	hasValues := len(f.setup.loaded.Overrides.Values.Items())+len(f.setup.loaded.Overrides.Vars) > 0 || f.planIn.liveSecrets != nil
	if len(f.planIn.hasher.Key) > 0 || (!hasHooks && !hasValues) {
		return nil
	}
	err := base.createHashKey(ctx)
	switch {
	case err == nil || ctx.Err() != nil:
		return err
	case hasHooks:
		remarks.Add(plan.Note(plan.TypeSecret,
			"the record gets no hashes of hooks, so any change of a chart or its values runs them: %v", err))
	default:
		remarks.Add(plan.Note(plan.TypeSecret, "the revision gets no hashes of the values of --set and --values: %v", err))
	}
	return nil
}
