package linked

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/linkedetcd"
)

// Servers implements cluster.Servers with the code of Kubernetes that is linked into this program.
type Servers struct{}

// Etcd implements cluster.Servers.
func (Servers) Etcd(ctx context.Context, setup cluster.Setup) (cluster.Server, error) {
	return linkedetcd.Start(ctx, setup)
}
