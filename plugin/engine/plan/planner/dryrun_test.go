package planner

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func putBody(t *testing.T, spec string) map[string]any {
	t.Helper()
	return fixture.Body(t, "apiVersion: example.com/v1\nkind: Parcel\nmetadata: {name: a}\nspec: "+spec)
}

// putCluster has one Parcel, whose kind doesn't support patches.
type putCluster struct {
	busyCluster
	rehearses bool
	updates   []cluster.WriteOptions
}

func (c *putCluster) Mapping(_ context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error) {
	return cluster.Mapping{
		GVK: gk.WithVersion(version), GVR: schema.GroupVersionResource{Group: gk.Group, Version: version, Resource: "parcels"},
		Verbs: sets.New("get", "list", "create", "update"),
	}, nil
}

func (c *putCluster) SupportsDryRun(context.Context, schema.GroupVersionKind) (bool, error) {
	return c.rehearses, nil
}

func (c *putCluster) Update(_ context.Context, _ cluster.Mapping, body map[string]any, o cluster.WriteOptions) (*unstructured.Unstructured, error) {
	c.updates = append(c.updates, o)
	return &unstructured.Unstructured{Object: body}, nil
}

// The planner only sends an update if the server declares dry-run support.
func TestPlanNeverWritesForADiff(t *testing.T) {
	for _, rehearses := range []bool{false, true} {
		c := &putCluster{rehearses: rehearses}
		c.live = &unstructured.Unstructured{Object: fixture.Body(t, "apiVersion: example.com/v1\nkind: Parcel\nmetadata: {name: a, uid: u, resourceVersion: '7'}\nspec: {a: 1, theirs: 2}")}
		desired := object.Object{Body: putBody(t, `{a: 3}`)}
		got, err := Planner{Cluster: c, Policy: ManifestPolicy()}.Plan(t.Context(), withRules(Input{Manifest: "m", Objects: []object.Object{desired}}))
		require.NoError(t, err)
		o := got.Objects[0]
		require.Equal(t, plan.OpUpdate, o.Op)
		require.Equal(t, fixture.Body(t, "apiVersion: example.com/v1\nkind: Parcel\nmetadata: {name: a, uid: u, resourceVersion: '7'}\nspec: {a: 3, theirs: 2}"), o.Request.Send)
		require.Zero(t, c.attempts, "no server-side apply")
		if !rehearses {
			require.Empty(t, c.updates)
			require.Contains(t, o.DryRun.Unverified, "dry-run")
			continue
		}
		require.Equal(t, []cluster.WriteOptions{{DryRun: true, Manager: "tazuna"}}, c.updates)
		require.Empty(t, o.DryRun.Unverified)
	}
}
