package confine

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// server serves Nodes in version v2, and ConfigMaps in v1.
type server struct{}

func (server) Mapping(_ context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error) {
	served := map[string]string{"Node": "v2", "ConfigMap": "v1"}[gk.Kind]
	switch {
	case gk.Kind == "Broken":
		return cluster.Mapping{}, errors.New("no answer")
	case served == "":
		return cluster.Mapping{}, &cluster.ErrNoKind{GroupKind: gk, Version: version}
	case served != version:
		return cluster.Mapping{}, &cluster.ErrNoKind{GroupKind: gk, Version: version, Served: []string{served}}
	}
	return cluster.Mapping{Namespaced: gk.Kind == "ConfigMap"}, nil
}

func TestScopeUsesAnyServedVersion(t *testing.T) {
	kinds := Served(t.Context(), server{})
	for kind, want := range map[string]struct{ namespaced, known, fails bool }{
		"ConfigMap": {namespaced: true, known: true},
		"Node":      {known: true},
		"Thing":     {},
		"Broken":    {fails: true},
	} {
		namespaced, known, err := kinds(schema.GroupKind{Kind: kind}, "v1")
		assert.Equal(t, want.namespaced, namespaced, kind)
		assert.Equal(t, want.known, known, kind)
		assert.Equal(t, want.fails, err != nil, kind)
	}
}
