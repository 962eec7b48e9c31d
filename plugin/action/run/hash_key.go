package run

import (
	"context"
	"errors"
	"maps"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/inventory"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func (conn *connection) readHashKeyAhead(ctx context.Context) {
	store := conn.store
	conn.hashKey = cluster.ReadAhead(func() ([]byte, error) { return store.HashKey(ctx, false) })
}

// awaitHashKey returns the key for the records that were read. A key never changes. But another run may have
// created it after the early request, and then written a record with it.
func (set *manifestSet) awaitHashKey(ctx context.Context) ([]byte, error) {
	if set.conn.hashKey == nil {
		return set.conn.store.HashKey(ctx, false)
	}
	key, err := set.conn.hashKey()
	lacksNeededKey := errors.Is(err, state.ErrNoHashKey) &&
		slices.ContainsFunc(slices.Collect(maps.Values(set.records)), hasKeyedHashes)
	if lacksNeededKey {
		return set.conn.store.HashKey(ctx, false)
	}
	return key, err
}

// readHashKeyOfRecords gives a run without files its hasher. The key may be missing or forbidden.
func (set *manifestSet) readHashKeyOfRecords(ctx context.Context) error {
	key, err := set.awaitHashKey(ctx)
	isUnavailable := errors.Is(err, state.ErrNoHashKey) || apierrors.IsForbidden(err)
	if err != nil && !isUnavailable {
		return err
	}
	set.hasher = state.NewHasher(key, err)
	return nil
}

func hasKeyedHashes(rec *state.Record) bool {
	hasHashes := slices.ContainsFunc(rec.Renderings, func(r state.Rendering) bool {
		return r.Overrides != nil || (r.Hooks != nil && len(r.Hooks.Hashes) > 0)
	})
	return hasHashes || slices.ContainsFunc(rec.Entries, inventory.HasHashedValues)
}

// ensureHashKey creates the cluster's key for hashes, if the plan has secret values.
func (compared *objectPlan) ensureHashKey(ctx context.Context) error {
	if len(compared.set.hasher.Key) > 0 || !compared.Plan.NeedsHashKey() {
		return nil
	}
	return compared.createHashKey(ctx)
}

func (compared *objectPlan) createHashKey(ctx context.Context) error {
	key, err := compared.conn.store.WithLabels(compared.set.findSharedLabels()).HashKey(ctx, true)
	if err != nil {
		return err
	}
	compared.set.hasher.Key = key
	compared.set.hasher.IsKeyLost = false
	return compared.result.UseHasher(compared.set.hasher)
}

// ensureHashKeyForFiles also creates the key for the hashes of hooks, of overrides and of Helm's values. A run can
// do without these.
func (f *builtFiles) ensureHashKeyForFiles(ctx context.Context, compared *objectPlan, remarks *plan.Findings) error {
	if err := compared.ensureHashKey(ctx); err != nil {
		return err
	}
	hasHooks := f.releases().HasHooksToHash()
	hasValues := len(f.conn.loaded.Overrides.Values.Items())+len(f.conn.loaded.Overrides.Vars) > 0 || f.set.liveSecrets != nil || len(f.kept.built) > 0
	if len(f.set.hasher.Key) > 0 || (!hasHooks && !hasValues) {
		return nil
	}
	err := compared.createHashKey(ctx)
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
