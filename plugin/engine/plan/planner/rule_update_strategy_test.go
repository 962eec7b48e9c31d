package planner

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// planOne plans the ConfigMap "a" with an annotation. The live object may be missing.
func planOne(t *testing.T, annotation string, exists bool) (*Result, *busyCluster) {
	t.Helper()
	reader := &busyCluster{missing: !exists}
	reader.live = &unstructured.Unstructured{Object: fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: shop, uid: u, resourceVersion: '7'}\ndata: {k: old}")}
	if !exists {
		reader.live.SetName("other")
	}
	desired := object.Object{Body: fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: shop, annotations: {"+annotation+"}}\ndata: {k: new}")}
	got, err := Planner{Cluster: reader}.Plan(t.Context(), withRules(Input{Manifest: "m", Objects: []object.Object{desired}}))
	require.NoError(t, err)
	require.Len(t, got.Objects, 1)
	return got, reader
}

func TestPlanFollowsStrategies(t *testing.T) {
	tests := map[string]struct {
		annotation string
		exists     bool
		op         plan.Op
		words      string
		asked      int // requests other than reads
	}{
		"no annotation":              {"", true, plan.OpUpdate, "", 1},
		"created by others":          {"kapp.k14s.io/exists: ''", true, plan.OpNone, "", 0},
		"created by others, missing": {"kapp.k14s.io/exists: ''", false, plan.OpExists, "", 0},
		"left alone":                 {"kapp.k14s.io/noop: ''", true, plan.OpNone, "", 0},
		"left alone, missing":        {"kapp.k14s.io/noop: ''", false, plan.OpNone, "", 0},
		"never updated":              {"kapp.k14s.io/update-strategy: skip", true, plan.OpSkip, "skip", 1},
		"never updated, but created": {"kapp.k14s.io/update-strategy: skip", false, plan.OpCreate, "", 0},
		"always replaced":            {"kapp.k14s.io/update-strategy: always-replace", true, plan.OpReplace, "always replace", 2},
		"replaced if refused":        {"kapp.k14s.io/update-strategy: fallback-on-replace", true, plan.OpUpdate, "fallback on replace", 1},
		"updated if it exists":       {"kapp.k14s.io/create-strategy: fallback-on-update", false, plan.OpCreate, "fallback on update", 0},
		"updated or skipped":         {"kapp.k14s.io/create-strategy: fallback-on-update-or-noop", false, plan.OpCreate, "fallback on update or noop", 0},
		"unknown strategy":           {"kapp.k14s.io/update-strategy: never", true, plan.OpError, "", 0},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			got, reader := planOne(t, tt.annotation, tt.exists)
			shown := report.New(plan.NewReview(got.Plan), mask.New(nil))
			assert.Equal(t, tt.op, got.Objects[0].Op)
			assert.Equal(t, tt.words, shown.Objects[0].OpStrategy)
			assert.Equal(t, tt.asked, reader.attempts)
			assert.Equal(t, tt.op != plan.OpNone, shown.Differs())
		})
	}
}

// An object that is left alone isn't recorded and causes no repair of the record.
func TestLeftAloneIsNotRecorded(t *testing.T) {
	got, _ := planOne(t, "kapp.k14s.io/exists: ''", true)
	assert.True(t, got.Empty())
	assert.Empty(t, got.Manifests[0].Repair)
}
