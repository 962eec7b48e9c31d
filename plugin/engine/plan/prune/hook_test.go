package prune

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestHook(t *testing.T) {
	filter := Hook{Refs: []object.Ref{{Kind: "ConfigMap", Namespace: "x", Name: "a"}, {Group: "rbac.authorization.k8s.io", Kind: "ClusterRole", Namespace: "x", Name: "r"}}}
	for ref, kept := range map[object.Ref]bool{
		{Kind: "ConfigMap", Namespace: "x", Name: "a"}:                           true,
		{Kind: "ConfigMap", Namespace: "y", Name: "a"}:                           false,
		{Kind: "ConfigMap", Namespace: "x", Name: "b"}:                           false,
		{Kind: "Secret", Namespace: "x", Name: "a"}:                              false,
		{Group: "rbac.authorization.k8s.io", Kind: "ClusterRole", Name: "r"}:     true,
		{Group: "rbac.authorization.k8s.io", Kind: "ClusterRole", Name: "other"}: false,
	} {
		got := filter.Keep(Candidate{Ref: ref})
		assert.Equal(t, kept, got != nil, ref)
		assert.Equal(t, kept, got != nil && got.Forget, "%s is dropped from the record", ref)
	}
}
