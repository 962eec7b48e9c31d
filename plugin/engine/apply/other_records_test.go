package apply

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func listedBy(manifest string, refs ...object.Ref) Holders {
	return func(context.Context) (map[object.Ref]string, error) {
		out := map[object.Ref]string{}
		for _, ref := range refs {
			out[ref] = manifest
		}
		return out, nil
	}
}

func TestPruneChecksTheOtherRecords(t *testing.T) {
	t.Run("before the deletion", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			h := newHarness(t)
			old := pruning(t, h, oldConfigMap)
			h.exec.Holders = listedBy("q", old.Ref)
			r := h.run(old)
			assert.Equal(t, OutcomeKept, of(r, "old").Outcome)
			assert.Equal(t, "it is in the record of manifest q too: it is kept and dropped from the record of m", of(r, "old").Reason)
			assert.Equal(t, []string{"ConfigMap x/old"}, h.session.removed)
			assert.Empty(t, h.cluster.matching("delete"))
		})
	})
	t.Run("and again if the object has changed", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			h := newHarness(t)
			old := pruning(t, h, oldConfigMap)
			asked := 0
			h.exec.Holders = func(ctx context.Context) (map[object.Ref]string, error) {
				if asked++; asked > 1 {
					return listedBy("q", old.Ref)(ctx)
				}
				h.cluster.change("ConfigMap x/old", elsewhere) // q records it and writes its label now
				return map[object.Ref]string{}, nil
			}
			assert.Equal(t, OutcomeKept, of(h.run(old), "old").Outcome)
			assert.Equal(t, 2, asked)
			assert.True(t, h.cluster.has("ConfigMap x/old"))
		})
	})
	t.Run("and deletes nothing if the records can't be read", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			h := newHarness(t)
			old := pruning(t, h, oldConfigMap)
			h.exec.Holders = func(context.Context) (map[object.Ref]string, error) { return nil, errors.New("no access") }
			assert.Equal(t, "the check for other records that list it failed: no access", of(h.run(old), "old").Reason)
			assert.Empty(t, h.session.removed, "the object stays in the record")
			assert.True(t, h.cluster.has("ConfigMap x/old"))
		})
	})
	t.Run("once for concurrent deletions", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			h := newHarness(t)
			asked := 0
			h.exec.Holders = func(context.Context) (map[object.Ref]string, error) {
				asked++
				return map[object.Ref]string{}, nil
			}
			other := pruning(t, h, `{apiVersion: v1, kind: ConfigMap, metadata: {name: other, namespace: x}}`)
			assert.Equal(t, Counts{Deleted: 2}, h.run(pruning(t, h, oldConfigMap), other).Counts)
			assert.Equal(t, 1, asked)
		})
	})
}

// Each manifest has left the object to the other one. Both records are saved before the second
// check.
func TestObjectThatTwoManifestsDropAtTheSameTime(t *testing.T) {
	for name, c := range map[string]struct {
		holder   string
		kept     *prune.Kept
		exists   bool
		recorded bool
	}{
		"is deleted by the last run":                           {"", nil, false, false},
		"stays while the other record lists it":                {"q", nil, true, false},
		"stays in the record if a guard prevents the deletion": {"", &prune.Kept{}, true, true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t)
				old := pruning(t, h, oldConfigMap)
				old.Manifest = "m"
				h.exec.Holders = func(ctx context.Context) (map[object.Ref]string, error) {
					assert.Equal(t, []bool{true}, h.session.saves, "the record is saved first")
					if c.holder == "" {
						return map[object.Ref]string{}, nil
					}
					return listedBy(c.holder, old.Ref)(ctx)
				}
				shared := plan.Shared{Object: old, Entry: state.Entry{Key: old.Key, UID: "u"}, Kept: c.kept}
				g, err := order.ForPlan(nil, nil)
				require.NoError(t, err)
				r, err := h.exec.Run(t.Context(), &plan.Plan{Manifests: []plan.Manifest{{Name: "m", Shared: []plan.Shared{shared}}}}, g)
				require.NoError(t, err)
				assert.Equal(t, c.exists, h.cluster.has("ConfigMap x/old"))
				assert.Equal(t, c.recorded, h.session.applied["ConfigMap x/old"].UID == "u")
				assert.Equal(t, !c.exists, r.Counts.Deleted == 1)
			})
		})
	}
}
