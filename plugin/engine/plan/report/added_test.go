package report

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestAddedItemOfASetIsHiddenInItsPath(t *testing.T) {
	live := fixture.Body(t, "{apiVersion: example.com/v1, kind: Widget, metadata: {name: a}, spec: {tokens: [ours, hunter2]}}")
	at := append(fields.Path([]string{"spec", "tokens"}), fieldpath.PathElement{Value: fields.PathValue("hunter2")})
	p := &plan.Plan{Objects: []*plan.Object{{
		Op: plan.OpUpdate, Live: live, Added: []plan.AddedField{{At: at, Remove: true}},
		Diff:        plan.Diff{Before: live, After: fields.Remove(live, at)},
		Differences: []plan.Difference{{At: at, Path: at.String(), Verdict: plan.VerdictRemove, Live: "hunter2", HasLive: true}},
	}}}
	r := New(plan.NewReview(p), mask.New(nil))
	text, err := json.Marshal(r)
	require.NoError(t, err)
	assert.NotContains(t, string(text), "hunter2")
	assert.Equal(t, ".spec.tokens[1]", r.Added[0].Path)
	assert.Equal(t, "hunter2", New(plan.NewReview(p), mask.Masker{Show: true}).Added[0].Value)
}
