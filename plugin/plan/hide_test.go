package plan

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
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
	o := &Object{
		Ref: object.RefOf(before), Op: OpUpdate, Live: before, Desired: object.Object{Body: after}, before: before, after: after,
	}
	p := &Plan{Objects: []*Object{o}}
	r := p.Report(mask.Default().With(mask.AsSecret("hunter-1", "hunter-2")))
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
	o := &Object{Ref: ref, Op: OpDelete, Live: live, before: live, hidden: mask.HidePaths(ref, []object.Path{{"metadata", "labels", "key"}})}
	r := (&Plan{Objects: []*Object{o}}).Report(mask.Default())
	assert.Equal(t, map[string]string{"app": "shop"}, r.Objects[0].Labels)
	assert.Empty(t, r.Select(Selection{Labels: labels.SelectorFromSet(labels.Set{"key": "other"})}).Objects)
	assert.Len(t, r.Select(Selection{Labels: labels.SelectorFromSet(labels.Set{"key": "hunter-1"})}).Objects, 1)
}
