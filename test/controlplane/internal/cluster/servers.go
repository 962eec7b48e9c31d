package cluster

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/home"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/pki"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/traffic"
)

// Server runs one server until ctx ends or the server fails.
type Server func(ctx context.Context) error

// Setup has the settings of etcd and kube-apiserver that aren't flags.
type Setup struct {
	Options
	Ports home.Ports
	Store *pki.Store
	// Gate must see every request to Ports.API.
	Gate *traffic.Gate
}

// Servers provides the servers of Kubernetes. The caller must run every Server that it gets.
type Servers interface {
	Etcd(ctx context.Context, setup Setup) (Server, error)
	APIServer(ctx context.Context, setup Setup, flags []string) (Server, error)
	ControllerManager(flags []string) Server
	Scheduler(flags []string) Server
}
