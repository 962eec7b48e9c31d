package run

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// scopes looks up whether kinds are namespaced.
type scopes struct {
	ctx    context.Context
	client *cluster.Client
	// err is the first connection error. Later requests would only repeat it.
	err error
}

// Namespaced implements builder.Scoper. known is false for kinds that the cluster doesn't serve or
// can't look up. The plan decides whether that is an error.
func (s *scopes) Namespaced(gk schema.GroupKind, version string) (namespaced, known bool, err error) {
	if s.err != nil {
		return false, false, s.err
	}
	m, err := s.client.Mapping(s.ctx, gk, version)
	var none *cluster.ErrNoKind
	var away *cluster.ErrUnavailable
	switch {
	case errors.As(err, &none) && len(none.Served) > 0:
		m, err = s.client.Mapping(s.ctx, gk, none.Served[0])
		return m.Namespaced, err == nil, nil
	case errors.As(err, &none), errors.As(err, &away):
		return false, false, nil
	case err != nil:
		s.err = err
		return false, false, err
	}
	return m.Namespaced, true, nil
}
