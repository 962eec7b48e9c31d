package confine

import (
	"context"
	"errors"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// Mapper finds kinds in a cluster, as *cluster.Client does.
type Mapper interface {
	Mapping(ctx context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error)
}

// Served looks up the scope of kinds in a cluster. If the requested version isn't served,
// it uses another version, because all versions of a kind have the same scope.
func Served(ctx context.Context, in Mapper) Kinds {
	return func(gk schema.GroupKind, version string) (namespaced, known bool, err error) {
		m, err := in.Mapping(ctx, gk, version)
		var none *cluster.ErrNoKind
		if errors.As(err, &none) && len(none.Served) > 0 {
			m, err = in.Mapping(ctx, gk, none.Served[0])
		}
		if errors.As(err, &none) {
			return false, false, nil
		}
		return m.Namespaced, err == nil, err
	}
}
