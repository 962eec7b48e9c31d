package planner

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestDecide(t *testing.T) {
	const replicas = `{"f:spec":{"f:replicas":{}}}`
	tests := map[string]struct {
		d, a, l, result string
		owners          map[string]string
		force           bool
		op              plan.Op
		sent            bool // with force
		want            []string
		hidden          []string
	}{
		"drift is corrected regardless of the owner": {
			d: "spec: {replicas: 1}", a: "spec: {replicas: 1}", l: "spec: {replicas: 3}", result: "spec: {replicas: 1}",
			owners: map[string]string{"kubectl/Update": replicas},
			op:     plan.OpUpdate, sent: true, want: []string{"drift .spec.replicas by kubectl"},
		},
		"deleted field has no author": {
			d: "data: {a: '1'}", a: "data: {a: '1'}", l: "data: {}", result: "data: {a: '1'}",
			op: plan.OpUpdate, sent: true, want: []string{"drift .data.a by ?"},
		},
		"change of an owned field": {
			d: "spec: {replicas: 2}", a: "spec: {replicas: 1}", l: "spec: {replicas: 1}", result: "spec: {replicas: 2}",
			owners: map[string]string{"tazuna/Apply": replicas},
			op:     plan.OpUpdate, want: []string{"change .spec.replicas"},
		},
		"conflict refuses the object": {
			d: "spec: {replicas: 2}", a: "spec: {replicas: 1}", l: "spec: {replicas: 5}", result: "spec: {replicas: 2}",
			owners: map[string]string{"operator/Apply": replicas},
			op:     plan.OpRefuse, want: []string{"conflict .spec.replicas by operator"},
		},
		"forced conflict": {
			d: "spec: {replicas: 2}", a: "spec: {replicas: 1}", l: "spec: {replicas: 5}", result: "spec: {replicas: 2}",
			owners: map[string]string{"operator/Apply": replicas},
			force:  true, op: plan.OpUpdate, sent: true, want: []string{"conflict .spec.replicas by operator"},
		},
		"fields of adopted managers are taken over": {
			d: "spec: {replicas: 2}", a: "", l: "spec: {replicas: 5}", result: "spec: {replicas: 2}",
			owners: map[string]string{"kubectl-client-side-apply/Update": replicas},
			op:     plan.OpUpdate, sent: true, want: []string{"change .spec.replicas by kubectl-client-side-apply"},
		},
		"removed field": {
			d: "{}", a: "spec: {replicas: 2}", l: "spec: {replicas: 2}", result: "{}",
			owners: map[string]string{"tazuna/Apply": replicas},
			op:     plan.OpUpdate, want: []string{"remove .spec.replicas"},
		},
		"removed field that another manager keeps": {
			d: "spec: {}", a: "spec: {replicas: 2}", l: "spec: {replicas: 2}", result: "spec: {replicas: 2}",
			owners: map[string]string{"tazuna/Apply": replicas, "operator/Update": replicas},
			op:     plan.OpUpdate, want: []string{"release .spec.replicas by operator"},
		},
		"the server reverts the value": {
			d: "spec: {replicas: 2}", a: "spec: {replicas: 1}", l: "spec: {replicas: 1}", result: "spec: {replicas: 1}",
			op: plan.OpNone, hidden: []string{"ineffective .spec.replicas"},
		},
		"default inside an atomic list is ignored": {
			d: "spec: {ingress: [{from: a}]}", a: "spec: {ingress: [{from: a}]}",
			l: "spec: {ingress: [{from: a, protocol: TCP}]}", result: "spec: {ingress: [{from: a, protocol: TCP}]}",
			op: plan.OpNone,
		},
		"addition to an atomic map is drift": {
			d: "spec: {selector: {a: b}}", a: "spec: {selector: {a: b}}",
			l: "spec: {selector: {a: b, c: d}}", result: "spec: {selector: {a: b}}",
			owners: map[string]string{"kubectl-edit/Update": `{"f:spec":{"f:selector":{}}}`},
			op:     plan.OpUpdate, sent: true, want: []string{"drift .spec.selector.c by kubectl-edit"},
		},
		"another order of a keyed list is drift": {
			d: "spec: {ports: [{port: 2}, {port: 1}]}", a: "spec: {ports: [{port: 2}, {port: 1}]}",
			l: "spec: {ports: [{port: 1, protocol: TCP}, {port: 2, protocol: TCP}]}", result: "spec: {ports: [{port: 2, protocol: TCP}, {port: 1, protocol: TCP}]}",
			op: plan.OpUpdate, sent: true, want: []string{"drift .spec.ports by ?"},
		},
		"an atomic map that is empty in the files": {
			d: "spec: {selector: {}}", a: "spec: {selector: {a: b}}", l: "spec: {selector: {c: d}}", result: "spec: {}",
			op: plan.OpUpdate, want: []string{"change .spec.selector"},
		},
		"an atomic map that was empty": {
			d: "spec: {selector: {}}", a: "spec: {selector: {}}", l: "spec: {selector: {c: d}}", result: "spec: {}",
			owners: map[string]string{"kubectl-edit/Update": `{"f:spec":{"f:selector":{}}}`},
			op:     plan.OpUpdate, sent: true, want: []string{"drift .spec.selector by kubectl-edit"},
		},
		"another manager spells the same value differently": {
			d: "spec: {replicas: 2, ingress: [{from: a}]}", a: "spec: {replicas: 1, ingress: []}",
			l: "spec: {replicas: 1, ingress: [{from: a, protocol: TCP}]}", result: "spec: {replicas: 2, ingress: [{from: a, protocol: TCP}]}",
			owners: map[string]string{"operator/Update": `{"f:spec":{"f:ingress":{}}}`},
			op:     plan.OpUpdate, sent: true, want: []string{"change .spec.replicas"},
		},
		"server additions are shown with a change": {
			d: "spec: {replicas: 2}", a: "spec: {replicas: 1}", l: "spec: {replicas: 1}",
			result: "metadata: {name: x, annotations: {hook: '1'}}\nspec: {replicas: 2}",
			op:     plan.OpUpdate, want: []string{"change .spec.replicas", "server .metadata.annotations"},
		},
		"server additions alone aren't a change": {
			d: "spec: {selector: {a: b}}", a: "spec: {selector: {a: b}}", l: "spec: {selector: {a: b}}",
			result: "metadata: {name: x, annotations: {hook: '1'}}\nspec: {selector: {a: b}}",
			op:     plan.OpNone, hidden: []string{"server .metadata.annotations"},
		},
	}
	s := fixture.Schema(t)
	for name, tc := range tests {
		t.Run(name, func(t *testing.T) {
			policy := ManifestPolicy()
			policy.ForceConflicts = tc.force
			d, a, l := fixture.Thing(t, tc.d), fixture.Thing(t, tc.a), fixture.Thing(t, tc.l)
			e := &comparison{
				local: compare.Bodies(d, a, l, s, false, []fieldpath.Path{statusPath()}), ownership: managed(t, tc.owners),
				result: fixture.Thing(t, tc.result), live: l, schema: s, desired: d, applied: a, policy: policy, procedure: ownProcedure{},
			}
			got := decide(e)
			require.Equal(t, tc.op, got.op)
			require.Equal(t, tc.sent, got.force)
			require.Equal(t, tc.want, lines(got.shown))
			require.Equal(t, tc.hidden, lines(got.hidden))
		})
	}
}

func TestLocalVerdictIsUsedWithoutDryRun(t *testing.T) {
	s := fixture.Schema(t)
	d, l := fixture.Thing(t, "spec: {replicas: 1}"), fixture.Thing(t, "spec: {replicas: 3}")
	e := &comparison{
		local: compare.Bodies(d, d, l, s, false, nil), ownership: managed(t, nil),
		live: l, schema: s, desired: d, applied: d, policy: ManifestPolicy(), procedure: ownProcedure{},
	}
	require.Equal(t, plan.OpUpdate, decide(e).op)
}

// If the diff shows that a field stays, the apply must keep it.
func TestConfirmUsesTheDryRunForReleasedFields(t *testing.T) {
	at := func(parts ...any) fieldpath.Path { return fieldpath.MakePathOrDie(parts...) }
	f := compare.Finding{Path: at("data", "a"), Applied: fields.Some("1"), Live: fields.Some("1")}
	removed := func(p fieldpath.Path) *compare.Index {
		return compare.NewIndex([]compare.Finding{{Path: p, Live: fields.Some("1")}})
	}
	require.Equal(t, plan.VerdictRelease, confirm(plan.VerdictRelease, f, compare.NewIndex(nil)))
	require.Equal(t, plan.VerdictRelease, confirm(plan.VerdictRelease, f, removed(at("data", "b"))))
	require.Equal(t, plan.VerdictRelease, confirm(plan.VerdictRelease, f, removed(at("data", "a", "deeper"))))
	require.Equal(t, plan.VerdictRelease, confirm(plan.VerdictRelease, f, compare.NewIndex([]compare.Finding{{Path: at("data", "a"), Desired: fields.Some("2"), Live: fields.Some("1")}})))
	require.Equal(t, plan.VerdictRemove, confirm(plan.VerdictRelease, f, removed(at("data", "a"))))
	require.Equal(t, plan.VerdictRemove, confirm(plan.VerdictRelease, f, removed(at("data"))))
}

// The order of elements doesn't affect their content. An empty value that the server drops doesn't
// count as a change just because its neighbours moved.
func TestReorderingDoesNotChangeValues(t *testing.T) {
	list := fieldpath.MakePathOrDie("spec", "env")
	value := fieldpath.MakePathOrDie("spec", "env", fieldpath.KeyByFields("name", "a"), "value")
	assert.False(t, compare.NewIndex([]compare.Finding{{Path: list, Order: true}}).Overlaps(compare.Finding{Path: value}))
	assert.False(t, compare.NewIndex([]compare.Finding{{Path: value}}).Overlaps(compare.Finding{Path: list, Order: true}))
	assert.True(t, compare.NewIndex([]compare.Finding{{Path: list, Order: true}}).Overlaps(compare.Finding{Path: list, Order: true}))
	assert.True(t, compare.NewIndex([]compare.Finding{{Path: list}}).Overlaps(compare.Finding{Path: value}))
}

// The server stores stringData in data, but records the owner under stringData. So the server
// itself finds no conflict.
func TestPlanFindsConflictsWithOwnersOfStringData(t *testing.T) {
	live := fixture.Body(t, "apiVersion: v1\nkind: Secret\nmetadata: {name: a, namespace: shop, uid: u, resourceVersion: '7'}\ndata: {k: dGhlaXJz}")
	var entry any
	require.NoError(t, json.Unmarshal([]byte(`{"manager":"theirs","operation":"Apply","apiVersion":"v1","fieldsType":"FieldsV1","fieldsV1":{"f:stringData":{"f:k":{}}}}`), &entry))
	live["metadata"].(map[string]any)["managedFields"] = []any{entry}
	for _, field := range []string{"stringData: {k: ours}", "data: {k: b3Vycw==}"} {
		reader := &busyCluster{live: &unstructured.Unstructured{Object: live}}
		desired := object.Object{Body: fixture.Body(t, "apiVersion: v1\nkind: Secret\nmetadata: {name: a, namespace: shop}\n"+field)}
		got, err := Planner{Cluster: reader, Policy: ManifestPolicy()}.Plan(t.Context(), withRules(Input{
			Manifest: "m", Objects: []object.Object{desired}, Record: &state.Record{Manifest: "m"},
		}))
		require.NoError(t, err)
		require.Len(t, got.Objects, 1)
		o := got.Objects[0]
		require.Equal(t, plan.OpRefuse, o.Op, "%v %v", o.Err, o.Differences)
		require.Equal(t, []string{"conflict .data.k by theirs"}, lines(o.Differences))
	}
}
