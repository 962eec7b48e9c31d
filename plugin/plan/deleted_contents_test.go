package plan

import (
	"testing"

	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestDeletedDefinitionsCountTheirObjects(t *testing.T) {
	crd := fixture.Body(t, `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: crates.demo.example}
spec: {group: demo.example, names: {kind: Crate, plural: crates}}`)
	deleted := &Object{Op: OpDelete, Ref: object.RefOf(crd), Live: crd}
	kept := &Object{Ref: object.RefOf(crd), Live: crd, Desired: object.Object{Body: crd}}
	reader := &busyCluster{live: &unstructured.Unstructured{Object: map[string]any{}}}
	Planner{Cluster: reader}.noteDeletedContents(t.Context(), &Plan{Objects: []*Object{deleted, kept}}, nil)
	require.Equal(t, []string{"deleting it also deletes 1 object of its kind"}, deleted.Notes)
	require.Empty(t, kept.Notes)
}

func TestContentsText(t *testing.T) {
	for want, c := range map[string]struct {
		counts   []int
		unread   []bool
		complete bool
	}{
		"it contains no untracked objects": {[]int{0, 0}, []bool{false, false}, true},
		"deleting it also deletes all objects in it; found no untracked objects, but not all kinds could be read": {[]int{0, 0}, []bool{false, true}, true},
		"deleting it also deletes 1 untracked object":                                                             {[]int{0, 1}, []bool{false, false}, true},
		"deleting it also deletes at least 1 untracked object":                                                    {[]int{1, 0}, []bool{false, true}, true},
		"deleting it also deletes at least 3 untracked objects":                                                   {[]int{1, 2}, []bool{false, false}, false},
	} {
		require.Equal(t, want, contentsText(c.counts, c.unread, c.complete))
	}
}

func TestForeignObjectsOfANamespace(t *testing.T) {
	configMaps := cluster.Mapping{GVK: schema.GroupVersionKind{Version: "v1", Kind: "ConfigMap"}}
	objects := []*unstructured.Unstructured{
		{Object: fixture.Body(t, `{apiVersion: v1, kind: ConfigMap, metadata: {name: ours, namespace: x}}`)},
		{Object: fixture.Body(t, `{apiVersion: v1, kind: ConfigMap, metadata: {name: theirs, namespace: x}}`)},
		{Object: fixture.Body(t, `{apiVersion: v1, kind: ConfigMap, metadata: {name: kube-root-ca.crt, namespace: x}}`)},
		{Object: fixture.Body(t, `{apiVersion: v1, kind: ConfigMap, metadata: {name: made, namespace: x, ownerReferences: [{apiVersion: a/v1, kind: A, name: a, uid: u, controller: true}]}}`)},
	}
	ours := map[object.Ref]bool{{Kind: "ConfigMap", Namespace: "x", Name: "ours"}: true}
	require.Equal(t, 1, foreign(objects, configMaps, ours))
}
