// Package linkedetcd runs a current etcd inside this process. The API server can ask it for its progress. With etcd 3.4,
// the watch cache needs regular reports instead, which take a tenth of a core.
package linkedetcd

import (
	"context"
	"errors"
	"fmt"
	"net/url"

	"go.etcd.io/etcd/server/v3/embed"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/cluster"
)

const etcdQuota = 2 << 30

// Start starts a single-member etcd and waits until it serves.
func Start(ctx context.Context, setup cluster.Setup) (cluster.Server, error) {
	server, err := embed.StartEtcd(etcdConfig(setup))
	if err != nil {
		return nil, fmt.Errorf("start etcd: %w", err)
	}
	select {
	case <-server.Server.ReadyNotify():
		return func(ctx context.Context) error {
			defer server.Close()
			return watchEtcd(ctx, server)
		}, nil
	case err := <-server.Err():
		server.Close()
		return nil, fmt.Errorf("start etcd: %w", err)
	case <-ctx.Done():
		server.Close()
		return nil, fmt.Errorf("wait for etcd: %w", context.Cause(ctx))
	}
}

func etcdConfig(setup cluster.Setup) *embed.Config {
	client, peer := loopbackURL(setup.Ports.EtcdClient), loopbackURL(setup.Ports.EtcdPeer)
	config := embed.NewConfig()
	config.Name = "controlplane"
	config.Dir = setup.Home.EtcdData()
	config.ListenClientUrls, config.AdvertiseClientUrls = []url.URL{client}, []url.URL{client}
	config.ListenPeerUrls, config.AdvertisePeerUrls = []url.URL{peer}, []url.URL{peer}
	config.InitialCluster = config.InitialClusterFromName(config.Name)
	config.UnsafeNoFsync = !setup.Fsync
	config.QuotaBackendBytes = etcdQuota
	config.LogLevel = "warn"
	config.LogOutputs = []string{setup.Home.EtcdLog()}
	return config
}

func loopbackURL(port int) url.URL {
	return url.URL{Scheme: "http", Host: fmt.Sprintf("127.0.0.1:%d", port)}
}

// watchEtcd reports the first failure of a running etcd.
func watchEtcd(ctx context.Context, server *embed.Etcd) error {
	select {
	case err, open := <-server.Err():
		if open {
			return err
		}
		return errors.New("etcd stopped serving")
	case <-ctx.Done():
		return nil
	}
}
