package report

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestPathsAreRestoredFromTheirText(t *testing.T) {
	body := fixture.Thing(t, `spec: {a: 1, a.b: 2, "a[0]": 3, ports: [{port: 80, x.y/z: 1}], zones: [[a, b]]}`)
	for _, want := range []fieldpath.Path{
		fieldpath.MakePathOrDie("spec", "a"),
		fieldpath.MakePathOrDie("spec", "a.b"),
		fieldpath.MakePathOrDie("spec", "a[0]"),
		fieldpath.MakePathOrDie("spec", "missing", "field"),
		fieldpath.MakePathOrDie("spec", "zones", 0, 1),
		fieldpath.MakePathOrDie("spec", "ports", fieldpath.KeyByFields("port", 80, "protocol", "TCP"), "x.y/z"),
		fieldpath.MakePathOrDie("spec", "ports", fieldpath.KeyByFields("on", true)),
		{fields.Name("set"), {Value: fields.PathValue(`two, "quoted"]`)}},
	} {
		r := &Plan{Objects: []Object{{Before: body, Differences: []plan.Difference{{Path: want.String()}}}}}
		r.Restore()
		assert.True(t, want.Equals(r.Objects[0].Differences[0].At), "%s: %v", want, r.Objects[0].Differences[0].At)
	}
}

func FuzzAnyPathGivesAChange(f *testing.F) {
	for _, path := range []string{`.v[name="a"].b`, `[="x"][0].a`, ".v[", ".v[]", `.v[name="a`, ".v[99999999999999999999]", "..", "x"} {
		f.Add(path)
	}
	body := map[string]any{"v": []any{map[string]any{"name": "a", "b": "1"}}}
	f.Fuzz(func(t *testing.T, path string) {
		r := &Plan{Objects: []Object{{Before: body, After: body, Differences: []plan.Difference{{Path: path}}}}}
		r.Restore()
		require.Len(t, r.Objects[0].Changes(), 1)
	})
}

func TestDecodedFindingsGetTheirPredicates(t *testing.T) {
	web := plan.EffectObject{Group: "apps", Kind: "Deployment", Namespace: "shop", Name: "web"}
	effect := plan.Finding{Object: web, IsEffect: true}
	effect.SetPredicate("stops its only Pod")
	risk := plan.Finding{Type: plan.TypeRisk, Object: web}
	risk.SetPredicate("loses its probe")
	want := Plan{Effects: plan.Findings{effect}, Remarks: plan.Findings{risk, plan.Note(plan.TypeHook, "a hook runs")}}
	data, err := json.Marshal(want)
	require.NoError(t, err)

	var got Plan
	require.NoError(t, json.Unmarshal(data, &got))
	got.Restore()
	assert.Equal(t, want.ListFindings(), got.ListFindings())
}
