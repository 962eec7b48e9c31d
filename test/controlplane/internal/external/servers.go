package external

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/child"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/cluster"
)

// killAfter is the time between SIGTERM and SIGKILL. It is shorter than the time that package
// cluster waits for a part, so no process is left behind.
const killAfter = time.Second

// Servers implements cluster.Servers with installed programs.
type Servers struct{}

// Etcd implements cluster.Servers. It doesn't wait for etcd, because kube-apiserver does.
func (Servers) Etcd(_ context.Context, setup cluster.Setup) (cluster.Server, error) {
	client := fmt.Sprintf("http://127.0.0.1:%d", setup.Ports.EtcdClient)
	peer := fmt.Sprintf("http://127.0.0.1:%d", setup.Ports.EtcdPeer)
	return program("etcd", []string{
		"--name=controlplane", "--data-dir=" + setup.Home.EtcdData(),
		"--listen-client-urls=" + client, "--advertise-client-urls=" + client,
		"--listen-peer-urls=" + peer, "--initial-advertise-peer-urls=" + peer, "--initial-cluster=controlplane=" + peer,
		fmt.Sprintf("--unsafe-no-fsync=%t", !setup.Fsync),
	}), nil
}

// APIServer implements cluster.Servers.
func (Servers) APIServer(_ context.Context, setup cluster.Setup, flags []string) (cluster.Server, error) {
	front, err := newFront(setup)
	if err != nil {
		return nil, err
	}
	tunnel, egressFile, err := newTunnel(setup)
	if err != nil {
		return nil, err
	}
	server := program("kube-apiserver", slices.Concat(flags, []string{
		"--secure-port=" + strconv.Itoa(setup.Ports.Backend),
		"--egress-selector-config-file=" + egressFile,
		"--enable-aggregator-routing=true", // connect to a Pod, not to the address of its Service
	}))
	return func(ctx context.Context) error {
		group, ctx := errgroup.WithContext(ctx)
		for _, part := range []cluster.Server{front, tunnel, server} {
			group.Go(func() error { return part(ctx) })
		}
		return group.Wait()
	}, nil
}

// ControllerManager implements cluster.Servers.
func (Servers) ControllerManager(flags []string) cluster.Server {
	return program("kube-controller-manager", flags)
}

// Scheduler implements cluster.Servers.
func (Servers) Scheduler(flags []string) cluster.Server { return program("kube-scheduler", flags) }

func program(name string, flags []string) cluster.Server {
	return func(ctx context.Context) error {
		cmd := exec.CommandContext(ctx, name, flags...)
		cmd.Stdout, cmd.Stderr = os.Stderr, os.Stderr
		cmd.SysProcAttr = child.OwnGroup()
		cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
		cmd.WaitDelay = killAfter
		if err := cmd.Run(); err != nil {
			return err
		}
		return fmt.Errorf("%s exited", name)
	}
}
