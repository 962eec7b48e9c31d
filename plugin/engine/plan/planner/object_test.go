package planner

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// busyCluster has one ConfigMap that another user writes a given number of times during the
// comparison. It simulates only the API server's 409 response.
type busyCluster struct {
	live     *unstructured.Unstructured
	moves    int
	missing  bool // after the last of the moves
	attempts int
}

func (b *busyCluster) Mapping(_ context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error) {
	return cluster.Mapping{GVK: gk.WithVersion(version), GVR: schema.GroupVersionResource{Version: version, Resource: "configmaps"}, Namespaced: true}, nil
}

func (b *busyCluster) List(context.Context, cluster.Mapping, cluster.ListOptions) ([]*unstructured.Unstructured, error) {
	return []*unstructured.Unstructured{b.live.DeepCopy()}, nil
}

func (b *busyCluster) Get(context.Context, cluster.Mapping, string, string) (*unstructured.Unstructured, error) {
	if b.missing && b.moves == 0 {
		return nil, apierrors.NewNotFound(schema.GroupResource{Resource: "configmaps"}, "a")
	}
	return b.live.DeepCopy(), nil
}

func (b *busyCluster) Schema(context.Context, schema.GroupVersionKind) (*openapi.Schema, error) {
	return nil, nil
}

func (b *busyCluster) SchemaVersion(context.Context, schema.GroupVersion) (string, error) {
	return "", nil
}

func (b *busyCluster) Apply(_ context.Context, _ cluster.Mapping, sent map[string]any, _ cluster.ApplyOptions) (*unstructured.Unstructured, error) {
	b.attempts++
	if b.moves > 0 {
		b.moves--
		return nil, apierrors.NewConflict(schema.GroupResource{Resource: "configmaps"}, "a", nil)
	}
	return &unstructured.Unstructured{Object: sent}, nil
}

func (b *busyCluster) Patch(context.Context, cluster.Mapping, string, string, types.PatchType, []byte, cluster.WriteOptions) (*unstructured.Unstructured, error) {
	return b.live.DeepCopy(), nil
}

func (b *busyCluster) Create(context.Context, cluster.Mapping, map[string]any, cluster.WriteOptions) (*unstructured.Unstructured, error) {
	return nil, errors.New("not expected")
}

func (b *busyCluster) Update(context.Context, cluster.Mapping, map[string]any, cluster.WriteOptions) (*unstructured.Unstructured, error) {
	return nil, errors.New("not expected")
}

func (b *busyCluster) RefreshKindsInGroups(context.Context, sets.Set[string]) ([]cluster.Mapping, error) {
	return nil, nil
}

func (b *busyCluster) RefreshNamespacedKinds(context.Context) ([]cluster.Mapping, []error) {
	return nil, nil
}

func (b *busyCluster) SupportsDryRun(context.Context, schema.GroupVersionKind) (bool, error) {
	return false, nil
}

func (b *busyCluster) Context() cluster.ContextInfo { return cluster.ContextInfo{} }

// If a controller writes an object between the read and the dry-run, the object is read again.
// A diff must not fail because the cluster is busy.
func TestPlanRereadsObjectsThatChangeMeanwhile(t *testing.T) {
	tests := map[string]struct {
		cluster  busyCluster
		op       plan.Op
		attempts int
		err      string
	}{
		"no other writes":                 {op: plan.OpUpdate, attempts: 1},
		"a controller writes":             {cluster: busyCluster{moves: 2}, op: plan.OpUpdate, attempts: 3},
		"another user deletes the object": {cluster: busyCluster{moves: 1, missing: true}, op: plan.OpCreate, attempts: 1},
		"the object keeps changing": {
			cluster: busyCluster{moves: 100}, op: plan.OpError, attempts: maxRereads + 1,
			err: "a.yaml: document 1, line 1: the object kept changing during the comparison",
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			reader := tt.cluster
			reader.live = &unstructured.Unstructured{Object: fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: shop, uid: u, resourceVersion: '7'}\ndata: {k: old}")}
			desired := object.Object{
				Body:   fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: shop}\ndata: {k: new}"),
				Origin: object.Origin{File: "a.yaml", Document: 1, Line: 1},
			}
			got, err := Planner{Cluster: &reader}.Plan(t.Context(), withRules(Input{Manifest: "m", Objects: []object.Object{desired}}))
			require.NoError(t, err)
			require.Len(t, got.Objects, 1)
			require.Equal(t, tt.op, got.Objects[0].Op)
			require.Equal(t, tt.attempts, reader.attempts)
			if tt.err != "" {
				require.ErrorContains(t, got.Objects[0].Err, tt.err)
			}
		})
	}
}

// An object that is being deleted never counts as unchanged.
func TestPlanBlocksTerminatingObjects(t *testing.T) {
	tests := map[string]struct{ finalizers, reason string }{
		"by finalizers":       {"finalizers: [a.example/x, b.example/y], ", "it is being deleted (held by finalizers a.example/x, b.example/y): apply again after its deletion"},
		"in its grace period": {"", "it is being deleted: apply again after its deletion"},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			reader := &busyCluster{live: &unstructured.Unstructured{Object: fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: shop, "+tt.finalizers+"uid: u, deletionTimestamp: '2026-01-01T00:00:00Z'}\ndata: {k: v}")}}
			desired := object.Object{Body: fixture.Body(t, "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: shop}\ndata: {k: v}")}
			got, err := Planner{Cluster: reader}.Plan(t.Context(), withRules(Input{Manifest: "m", Objects: []object.Object{desired}}))
			require.NoError(t, err)
			require.Len(t, got.Objects, 1)
			require.Equal(t, plan.OpBlocked, got.Objects[0].Op)
			require.Equal(t, tt.reason, got.Objects[0].Reason)
			require.Zero(t, reader.attempts, "no request is sent")
		})
	}
}

func TestInterruptEndsPlanningDuringALongStep(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	resume := make(chan struct{})
	defer close(resume)
	longStep := func(*plan.Object) string {
		interrupt()
		<-resume
		return ""
	}
	reader := &busyCluster{live: &unstructured.Unstructured{Object: fixture.Body(t, shopConfig)}}
	_, err := Planner{Cluster: reader}.Plan(ctx, Inputs{Manifests: []Input{{Objects: fixture.Objects(t, shopConfig)}}, RuleList: PackageRules(longStep)})
	require.ErrorIs(t, err, context.Canceled)
}
