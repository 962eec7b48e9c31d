package report

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// Secrets that no rule selects are masked on both sides, so that the diff still shows which
// values changed.
func TestHide(t *testing.T) {
	body := func(token, host string) map[string]any {
		return map[string]any{
			"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "c", "namespace": "n"},
			"data": map[string]any{"dsn": "db://" + token + "@" + host, "same": "x-" + "hunter-1", "open": host},
			"list": []any{map[string]any{"name": "T", "value": token}},
		}
	}
	before, after := body("hunter-1", "a"), body("hunter-2", "b")
	o := &plan.Object{
		Ref: object.RefOf(before), Op: plan.OpUpdate, Live: before, Desired: object.Object{Body: after}, Diff: plan.Diff{Before: before, After: after},
	}
	p := &plan.Plan{Objects: []*plan.Object{o}}
	r := New(plan.NewReview(p), mask.New(nil).With(mask.AsSecret("hunter-1", "hunter-2")))
	data, err := json.Marshal(r)
	require.NoError(t, err)
	assert.NotContains(t, string(data), "hunter")
	b, a := r.Objects[0].Before["data"].(map[string]any), r.Objects[0].After["data"].(map[string]any)
	assert.Equal(t, "a", b["open"])
	assert.Equal(t, b["same"], a["same"], "equal values have equal marks")
	assert.NotEqual(t, b["dsn"], a["dsn"])
}

func TestSecretLabelOfADeletedObjectIsSelectedButNotShown(t *testing.T) {
	live := map[string]any{
		"apiVersion": "v1", "kind": "ConfigMap",
		"metadata": map[string]any{"name": "c", "labels": map[string]any{"app": "shop", "key": "hunter-1"}},
	}
	ref := object.RefOf(live)
	o := &plan.Object{Ref: ref, Op: plan.OpDelete, Live: live, Diff: plan.Diff{Before: live}}
	o.Masking.Recorded = mask.HidePaths(ref, []object.Path{{"metadata", "labels", "key"}})
	r := New(plan.NewReview(&plan.Plan{Objects: []*plan.Object{o}}), mask.New(nil))
	assert.Equal(t, map[string]string{"app": "shop"}, r.Objects[0].Labels)
	assert.Empty(t, r.Select(Selection{Labels: labels.SelectorFromSet(labels.Set{"key": "other"})}).Objects)
	assert.Len(t, r.Select(Selection{Labels: labels.SelectorFromSet(labels.Set{"key": "hunter-1"})}).Objects, 1)
}

func TestRunWaitsForChangedAndAwaitedObjects(t *testing.T) {
	unready := fixture.Body(t, "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {replicas: 1}, status: {replicas: 0}}")
	ready := fixture.Body(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {a: b}}")
	assert.Equal(t, "reconcile", waitTarget(&plan.Object{Op: plan.OpUpdate, UID: "u", Live: ready}, nil))
	assert.Equal(t, "reconcile", waitTarget(&plan.Object{UID: "u", Live: unready, Past: plan.Past{Awaited: true}}, nil))
	assert.Empty(t, waitTarget(&plan.Object{UID: "u", Live: ready, Past: plan.Past{Awaited: true}}, nil))
	assert.Empty(t, waitTarget(&plan.Object{UID: "u", Live: unready}, nil))
}

func TestReplacedValuesOfAPredecessorAreHidden(t *testing.T) {
	body := func(name, setting string) map[string]any {
		return map[string]any{
			"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": name, "namespace": "n"},
			"data": map[string]any{"setting": setting},
		}
	}
	live, desired := body("c-aaaaaa", "hunter"), body("c-bbbbbb", "new")
	old := &plan.Object{Ref: object.RefOf(live), Live: live, Diff: plan.Diff{Before: body("c-bbbbbb", "hunter"), After: desired}}
	p := &plan.Plan{Objects: []*plan.Object{{
		Ref: object.RefOf(desired), Op: plan.OpCreate, Desired: object.Object{Body: desired}, Diff: plan.Diff{After: desired}, Predecessor: old,
	}}}
	p = p.WithoutReplacedValues()
	before := New(plan.NewReview(p), mask.New(nil)).Objects[0].Predecessor.Before
	assert.Contains(t, before["data"], "setting")
	assert.NotEqual(t, map[string]any{"setting": "hunter"}, before["data"])
}
