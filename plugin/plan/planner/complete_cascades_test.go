package planner

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestDeletionOfDesiredDependentsIsRefused(t *testing.T) {
	live := func(text string) *plan.Object {
		body := fixture.Body(t, text)
		return &plan.Object{Ref: object.RefOf(body), Live: body, UID: (&unstructured.Unstructured{Object: body}).GetUID()}
	}
	desired := func(text string) *plan.Object {
		o := live(text)
		o.Desired = object.Object{Body: o.Live}
		return o
	}
	const owner = `{apiVersion: v1, kind: ConfigMap, metadata: {name: owner, namespace: x, uid: u1}}`
	const owned = `{apiVersion: v1, kind: ConfigMap, metadata: {name: owned, namespace: x, ownerReferences: [{uid: u1}]}}`
	const twice = `{apiVersion: v1, kind: ConfigMap, metadata: {name: owned, namespace: x, ownerReferences: [{uid: u1}, {uid: u2}]}}`
	for name, c := range map[string]struct {
		deleted, desired string
		reason           string
	}{
		"owned object":                         {owner, owned, "deleting it also deletes ConfigMap x/owned, which the files still contain; allow it with --prune-dependents"},
		"object with another owner that stays": {owner, twice, ""},
		"object in the deleted Namespace":      {`{apiVersion: v1, kind: Namespace, metadata: {name: x, uid: u}}`, owner, "deleting it also deletes ConfigMap x/owner, which the files still contain; allow it with --prune-dependents"},
		"object in another Namespace":          {`{apiVersion: v1, kind: Namespace, metadata: {name: other, uid: u}}`, owner, ""},
		"object of the deleted definition": {
			`{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: a.b, uid: u}, spec: {group: b, names: {kind: A}}}`,
			`{apiVersion: b/v1, kind: A, metadata: {name: a, namespace: x}}`,
			"deleting it also deletes A.b x/a, which the files still contain; allow it with --prune-dependents",
		},
	} {
		t.Run(name, func(t *testing.T) {
			deleted, kept := live(c.deleted), desired(c.desired)
			deleted.Op = plan.OpDelete
			out := &plan.Plan{Objects: []*plan.Object{deleted, kept}}
			lost := newDependents(out, []Input{{Objects: []object.Object{kept.Desired}}})
			refuseCascade(&Planner{}, deleted, lost.find(deleted), nil)
			assert.Equal(t, c.reason, deleted.Reason)
			assert.Equal(t, c.reason != "", deleted.Op == plan.OpRefuse)
		})
	}
}

func TestPruneDependentsAllowsTheDeletion(t *testing.T) {
	o := &plan.Object{Op: plan.OpDelete}
	refuseCascade(&Planner{Policy: Policy{PruneDependents: true}}, o, []object.Ref{{Kind: "A", Name: "a"}}, []object.Ref{{Kind: "B", Name: "b"}})
	assert.Equal(t, plan.OpDelete, o.Op)
	assert.Equal(t, []string{"deleting it also deletes A a, which the files still contain, and B b, which an annotation keeps"}, o.Notes)
}

func TestDeletedDefinitionsCountTheirObjects(t *testing.T) {
	crd := fixture.Body(t, `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: crates.demo.example}
spec: {group: demo.example, names: {kind: Crate, plural: crates}}`)
	deleted := &plan.Object{Op: plan.OpDelete, Ref: object.RefOf(crd), Live: crd}
	kept := &plan.Object{Ref: object.RefOf(crd), Live: crd, Desired: object.Object{Body: crd}}
	reader := &busyCluster{live: &unstructured.Unstructured{Object: map[string]any{}}}
	refuseCascades(t.Context(), &draft{planner: &Planner{Cluster: reader}, plan: &plan.Plan{Objects: []*plan.Object{deleted, kept}}})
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
		require.Equal(t, want, describeContents(c.counts, c.unread, c.complete))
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
	require.Equal(t, 1, countUntracked(objects, configMaps, ours))
}
