package planner

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// versionCluster lists some objects and returns each by its name.
type versionCluster struct {
	busyCluster
	objects []*unstructured.Unstructured
	lists   int
}

func (c *versionCluster) List(context.Context, cluster.Mapping, cluster.ListOptions) ([]*unstructured.Unstructured, error) {
	c.lists++
	return c.objects, nil
}

func (c *versionCluster) Get(_ context.Context, _ cluster.Mapping, _, name string) (*unstructured.Unstructured, error) {
	for _, u := range c.objects {
		if u.GetName() == name {
			return u, nil
		}
	}
	return (&busyCluster{missing: true}).Get(context.Background(), cluster.Mapping{}, "", "")
}

func TestWithVersionsContinuesFromExistingVersions(t *testing.T) {
	const annotated = "annotations: {kapp.k14s.io/versioned: ''}"
	configMap := func(name, value string) map[string]any {
		return fixture.Body(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: "+name+", namespace: shop, "+annotated+"}, data: {a: '"+value+"'}}")
	}
	begun := func(name string) []state.Entry {
		return []state.Entry{{Key: state.KeyOf("m", object.Object{Body: configMap(name, "")})}}
	}
	tests := map[string]struct {
		record []state.Entry
		live   []map[string]any
		want   string
		kept   []string
		lists  int
	}{
		"no versions":                           {want: "q-ver-1", lists: 1},
		"unfinished apply, never created":       {record: begun("q-ver-4"), want: "q-ver-4"},
		"unfinished apply, other content":       {record: begun("q-ver-4"), live: []map[string]any{configMap("q-ver-4", "0")}, want: "q-ver-5", kept: []string{"q-ver-4"}},
		"untracked, same content":               {live: []map[string]any{configMap("q-ver-7", "1")}, want: "q-ver-7", lists: 1},
		"untracked, other content":              {live: []map[string]any{configMap("q-ver-7", "0")}, want: "q-ver-8", kept: []string{"q-ver-7"}, lists: 1},
		"a name that only looks like a version": {live: []map[string]any{configMap("q-ver-x", "1")}, want: "q-ver-1", lists: 1},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			reader := &versionCluster{}
			for _, body := range tt.live {
				reader.objects = append(reader.objects, &unstructured.Unstructured{Object: body})
			}
			p := Planner{Cluster: reader, Policy: Policy{Rules: defaultRules(t)}}
			in := Input{Manifest: "m", Objects: []object.Object{{Body: configMap("q", "1")}}}
			if tt.record != nil {
				in.Record = &state.Record{Manifest: "m", Exists: true, Entries: tt.record}
			}
			got, err := p.WithVersions(t.Context(), in)
			require.NoError(t, err)
			assert.Equal(t, []string{tt.want}, fixture.Names(got.Objects))
			assert.Equal(t, tt.kept, fixture.RefNames(got.Versions.Kept))
			assert.Equal(t, tt.lists, reader.lists, "the cluster is only read for objects without a recorded version")
		})
	}
}

func TestWithVersionsRefusesANameThatIsTaken(t *testing.T) {
	objects := fixture.Objects(t, fixture.VersionedConfigMap("q", "1", "")+"---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: q-ver-1, namespace: ns}}\n")
	p := Planner{Cluster: &versionCluster{}, Policy: Policy{Rules: defaultRules(t)}}
	_, err := p.WithVersions(t.Context(), Input{Manifest: "m", Objects: objects})
	require.ErrorContains(t, err, "is also the name of a version of the object in")
}
