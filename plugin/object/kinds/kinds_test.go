package kinds

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestBuiltIn(t *testing.T) {
	for _, group := range []string{"", "apps", "batch", "rbac.authorization.k8s.io", "apiextensions.k8s.io", "resource.k8s.io"} {
		assert.True(t, IsBuiltIn(group), group)
	}
	for _, group := range []string{"demo.example", "gateway.networking.k8s.io", "snapshot.storage.k8s.io", "metrics.k8s.io", "cluster.x-k8s.io"} {
		assert.False(t, IsBuiltIn(group), group)
	}
}

func TestReadDefinition(t *testing.T) {
	d := ReadDefinition(fixture.Body(t, "{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: boats.shop.example}, "+
		"spec: {group: shop.example, scope: Namespaced, names: {kind: Boat, plural: boats}}}"))
	assert.Equal(t, Definition{GroupKind: schema.GroupKind{Group: "shop.example", Kind: "Boat"}, Plural: "boats", Scope: "Namespaced"}, d)
	assert.True(t, d.IsNamespaced())
	assert.Zero(t, ReadDefinition(nil))
}

func TestCustomResourcesOfAnyGroupMayOwnPods(t *testing.T) {
	for ref, want := range map[object.Ref]bool{
		{Group: "sparkoperator.k8s.io", Kind: "SparkApplication", Namespace: "x"}: true,
		{Group: "shop.example", Kind: "Batch", Namespace: "x"}:                    true,
		{Group: "batch", Kind: "CronJob", Namespace: "x"}:                         true,
		{Group: "networking.k8s.io", Kind: "Ingress", Namespace: "x"}:             false,
		{Group: "shop.example", Kind: "Region"}:                                   false,
	} {
		assert.Equal(t, want, MayOwnPods(ref), ref)
	}
}

func TestGuessOwner(t *testing.T) {
	for metadata, want := range map[string]string{
		"": "Pod x/p",
		"labels: {pod-template-hash: abc}, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-abc, controller: true}]": "Deployment.apps x/web",
		"ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-abc, controller: true}]":                                   "ReplicaSet.apps x/web-abc",
		"labels: {pod-template-hash: abc}, ownerReferences: [{apiVersion: batch/v1, kind: Job, name: web-abc, controller: true}]":       "Job.batch x/web-abc",
	} {
		pod := &unstructured.Unstructured{Object: fixture.Body(t, "{apiVersion: v1, kind: Pod, metadata: {name: p, namespace: x, "+metadata+"}}")}
		assert.Equal(t, want, GuessOwner(pod).String())
	}
}
