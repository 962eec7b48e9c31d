package inspect

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func TestObjectsWithoutBodiesAreComparedByHash(t *testing.T) {
	entry := func(name, hash string, isKnown bool) state.Entry {
		e := state.Entry{Key: state.Key{Manifest: "shop", Version: "v1", Kind: "ConfigMap", Namespace: "shop", Name: name}, ContentHash: hash}
		if isKnown {
			e.Body = map[string]any{"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": name, "namespace": "shop"}, "data": map[string]any{"k": hash}}
		}
		return e
	}
	changes := compareEntries(t.Context(), nil, nil, nil,
		[]state.Entry{entry("same", "aa", false), entry("changed", "aa", false), entry("deleted", "aa", false)},
		[]state.Entry{entry("same", "aabb", true), entry("changed", "bb", true)},
	)
	ops := map[string]plan.Op{}
	for _, o := range changes.Objects {
		ops[o.Ref.Name] = o.Op
		assert.Empty(t, o.Differences, "the known side alone would look like added fields")
	}
	assert.Equal(t, map[string]plan.Op{"same": plan.OpNone, "changed": plan.OpUpdate, "deleted": plan.OpDelete}, ops)
	assert.Len(t, changes.Findings.Mistakes().Messages(), 2)
}
