// Command launcher runs a control plane from the installed programs of Kubernetes. It builds much faster than
// controlplane, and works with any version of Kubernetes.
package main

import (
	"context"
	"os"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/command"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/external"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/linkedetcd"
)

func main() {
	os.Exit(command.Main(servers{}))
}

// servers are the installed programs, with the linked etcd by default.
type servers struct{ external.Servers }

// Etcd implements cluster.Servers.
func (s servers) Etcd(ctx context.Context, setup cluster.Setup) (cluster.Server, error) {
	if setup.InstalledEtcd {
		return s.Servers.Etcd(ctx, setup)
	}
	return linkedetcd.Start(ctx, setup)
}
