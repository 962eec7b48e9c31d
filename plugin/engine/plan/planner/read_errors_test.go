package planner

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// closed answers reads of one kind with an error.
type closed struct {
	busyCluster
	kind        string
	err         error
	invalidated int
}

func (c *closed) Mapping(_ context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error) {
	return cluster.Mapping{GVK: gk.WithVersion(version), GVR: gk.WithVersion(version).GroupVersion().WithResource(gk.Kind), Namespaced: true}, nil
}

func (c *closed) List(_ context.Context, m cluster.Mapping, _ cluster.ListOptions) ([]*unstructured.Unstructured, error) {
	if m.GVK.Kind == c.kind {
		return nil, c.err
	}
	return nil, nil
}

func (c *closed) Get(_ context.Context, m cluster.Mapping, _, name string) (*unstructured.Unstructured, error) {
	if m.GVK.Kind == c.kind {
		return nil, c.err
	}
	return nil, apierrors.NewNotFound(m.GVR.GroupResource(), name)
}

func (c *closed) InvalidateDiscovery() { c.invalidated++ }

const widgetDefinition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.demo.example}
spec: {group: demo.example, names: {kind: Widget}}`

func planClosed(t *testing.T, c *closed, record *state.Record, texts ...string) (*Result, error) {
	t.Helper()
	in := Input{Manifest: "m", Record: record}
	for _, text := range texts {
		in.Objects = append(in.Objects, object.Object{Body: fixture.Body(t, text)})
	}
	policy := ManifestPolicy()
	policy.Prune = true
	return Planner{Cluster: c, Policy: policy}.Plan(t.Context(), withRules(in))
}

func recordOf(refs ...object.Ref) *state.Record {
	rec := &state.Record{Manifest: "m"}
	for _, r := range refs {
		rec.Entries = append(rec.Entries, state.Entry{
			Key:         state.Key{Manifest: "m", Group: r.Group, Version: "v1", Kind: r.Kind, Namespace: r.Namespace, Name: r.Name},
			ContentHash: "hash",
		})
	}
	return rec
}

const (
	shopSecret = "apiVersion: v1\nkind: Secret\nmetadata: {name: a, namespace: shop}"
	shopConfig = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: shop}"
	shopWidget = "apiVersion: demo.example/v1\nkind: Widget\nmetadata: {name: a, namespace: shop}"
)

func TestPlanWithoutPermissionToReadOneKind(t *testing.T) {
	c := &closed{kind: "Secret", err: apierrors.NewForbidden(schema.GroupResource{Resource: "secrets"}, "", errors.New("no"))}
	got, err := planClosed(t, c, recordOf(object.Ref{Kind: "Secret", Namespace: "shop", Name: "old"}), shopSecret, shopConfig)
	require.NoError(t, err)
	require.Len(t, got.Objects, 2)
	secret, config := got.Objects[0], got.Objects[1]
	require.Equal(t, plan.OpError, secret.Op)
	require.ErrorContains(t, secret.Err, "can't be compared: ")
	require.ErrorContains(t, secret.Err, "forbidden")
	require.Equal(t, secret.Err.Error(), secret.DryRun.Unverified)
	require.Equal(t, plan.OpCreate, config.Op)
	require.Len(t, got.Leftover, 1, "unreadable objects are never deleted")
	require.Contains(t, got.Leftover[0].Reason, "forbidden")
	require.Empty(t, got.Manifests[0].Gone, "the object may still exist")

	shown := report.New(plan.NewReview(got.Plan), mask.New(nil))
	rest, unread := shown.Compared()
	require.Equal(t, 2, unread, "the desired Secret and the one to prune")
	require.Error(t, plan.UncheckedError(shown.Leftover))
	require.NoError(t, plan.UncheckedError(rest.Leftover))
	require.Zero(t, rest.Summary.Failed)
	require.Equal(t, 1, rest.Summary.Create)
	require.Len(t, shown.Objects, 2, "the original report is unchanged")
	all, unread := rest.Compared()
	require.Zero(t, unread)
	require.Same(t, rest, all)
}

func TestPlanFailsIfReadingFails(t *testing.T) {
	_, err := planClosed(t, &closed{kind: "Secret", err: errors.New("boom")}, nil, shopSecret)
	require.ErrorContains(t, err, "boom")
}

// Discovery may be cached from before a CustomResourceDefinition was deleted.
func TestPlanOfAKindThatIsNoLongerServed(t *testing.T) {
	unservedCluster := func() *closed {
		return &closed{kind: "Widget", err: &cluster.ErrNoKind{GroupKind: schema.GroupKind{Group: "demo.example", Kind: "Widget"}, Version: "v1"}}
	}
	c := unservedCluster()
	got, err := planClosed(t, c, recordOf(object.Ref{Group: "demo.example", Kind: "Widget", Namespace: "shop", Name: "old"}), widgetDefinition, shopWidget)
	require.NoError(t, err)
	require.Len(t, got.Objects, 2)
	require.Equal(t, plan.OpCreate, got.Objects[1].Op, "%v", got.Objects[1].Err)
	require.False(t, got.Objects[1].MappingKnown)
	require.Equal(t, 1, c.invalidated)
	require.Len(t, got.Leftover, 1)

	got, err = planClosed(t, unservedCluster(), nil, shopWidget, shopConfig)
	require.NoError(t, err)
	require.Equal(t, plan.OpError, got.Objects[0].Op)
	require.True(t, plan.IsUnserved(got.Objects[0].Err))
	require.Equal(t, plan.OpCreate, got.Objects[1].Op)
}

// moved serves a kind in v2 only, although discovery first reports v1.
type moved struct{ closed }

func (m *moved) Mapping(ctx context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error) {
	if m.invalidated > 0 && version == "v1" {
		return cluster.Mapping{}, &cluster.ErrNoKind{GroupKind: gk, Version: version, Served: []string{"v2"}}
	}
	return m.closed.Mapping(ctx, gk, version)
}

func (m *moved) List(ctx context.Context, mapping cluster.Mapping, o cluster.ListOptions) ([]*unstructured.Unstructured, error) {
	if mapping.GVK.Version == "v2" {
		u := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "demo.example/v2", "kind": "Widget"}}
		u.SetNamespace("shop")
		u.SetName("old")
		u.SetUID("1")
		return []*unstructured.Unstructured{u}, nil
	}
	return m.closed.List(ctx, mapping, o)
}

func TestPlanDeletesThroughAnotherServedVersion(t *testing.T) {
	widget := object.Ref{Group: "demo.example", Kind: "Widget", Namespace: "shop", Name: "old"}
	c := &moved{closed{kind: "Widget", err: &cluster.ErrNoKind{GroupKind: widget.GroupKind(), Version: "v1"}}}
	policy := ManifestPolicy()
	policy.Prune = true
	record := recordOf(widget)
	record.Entries[0].UID = "1"
	got, err := Planner{Cluster: c, Policy: policy}.Plan(t.Context(), withRules(Input{Manifest: "m", Record: record}))
	require.NoError(t, err)
	require.Empty(t, got.Manifests[0].Gone, "an existing object stays in the record until it is deleted")
	require.Len(t, got.Objects, 1)
	require.Equal(t, plan.OpDelete, got.Objects[0].Op)
	require.Equal(t, "v2", got.Objects[0].Mapping.GVK.Version)
}
