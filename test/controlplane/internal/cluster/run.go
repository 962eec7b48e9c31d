package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/client-go/rest"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/control"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/home"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/pki"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/snapshot"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/standin"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/traffic"
)

// stopEach limits the time for stopping one part.
const stopEach = 4 * time.Second

// ErrMaxAge means that a control plane stopped because of its age.
var ErrMaxAge = errors.New("reached the maximum age")

// plane is a running control plane.
type plane struct {
	servers Servers
	opts    Options
	state   home.State
	store   *pki.Store
	gate    *traffic.Gate
	phase   *control.Phase
	parts   *parts
}

// Run runs a control plane until ctx ends, the maximum age is reached or a
// part fails. It returns nil when ctx ended.
func Run(ctx context.Context, servers Servers, opts Options) (err error) {
	lock, err := opts.Home.Lock()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lock.Release()) }()
	// API warnings are meant for people, not for a server log.
	rest.SetDefaultWarningHandler(rest.NoWarnings{})

	p, err := newPlane(servers, opts)
	if err != nil {
		return err
	}
	if err := p.state.Ports.WaitUntilFree(ctx); err != nil {
		return err
	}
	ctx, cancel := limitAge(ctx, opts.MaxAge)
	defer cancel()
	endpoint, err := control.Listen(p.state, p.gate, p.phase)
	if err != nil {
		return err
	}
	defer endpoint.Close()
	return p.run(ctx)
}

func limitAge(ctx context.Context, age time.Duration) (context.Context, context.CancelFunc) {
	if age <= 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeoutCause(ctx, age, ErrMaxAge)
}

func newPlane(servers Servers, opts Options) (*plane, error) {
	state, err := opts.Home.EnsureState()
	if err != nil {
		return nil, err
	}
	store, err := pki.Ensure(opts.Home.PKI(), serviceAddress)
	if err != nil {
		return nil, err
	}
	if err := writeKubeconfigs(opts.Home, store, state.APIURL()); err != nil {
		return nil, err
	}
	gate := traffic.NewGate(rest.DefaultKubernetesUserAgent())
	return &plane{servers: servers, opts: opts, state: state, store: store, gate: gate, phase: control.NewPhase(), parts: newParts()}, nil
}

// writeKubeconfigs gives each component its own user, so that the gate can distinguish them. The
// users have all permissions, so that no component waits for roles.
func writeKubeconfigs(h home.Home, store *pki.Store, server string) error {
	all := []string{"system:masters"}
	errs := []error{
		pki.EnsureKubeconfig(store, server, h.Kubeconfig(), pki.Client{Name: "kubernetes-admin", Groups: all}),
	}
	for _, component := range traffic.Components() {
		client := pki.Client{Name: traffic.UserOf(component), Groups: all}
		errs = append(errs, pki.EnsureKubeconfig(store, server, h.ComponentKubeconfig(component), client))
	}
	return errors.Join(errs...)
}

// run starts the parts, waits for the end and stops the parts.
func (p *plane) run(ctx context.Context) error {
	// The caller's cancellation doesn't reach the parts. They must stop in order, not all at once.
	base := context.WithoutCancel(ctx)
	defer p.parts.stop(stopEach)

	if err := p.start(ctx, base); err != nil {
		return err
	}
	if err := snapshot.Ensure(ctx, p.state.Ports.EtcdClient, p.opts.Home.Snapshot()); err != nil {
		return err
	}
	p.phase.Set(control.PhaseUp)
	select {
	case err := <-p.parts.failed:
		return err
	case <-ctx.Done():
		p.phase.Set(control.PhaseStopping)
		if errors.Is(context.Cause(ctx), ErrMaxAge) {
			return ErrMaxAge
		}
		return nil
	}
}

// start starts the parts. ctx cancels the wait, and base cancels the parts.
func (p *plane) start(ctx, base context.Context) error {
	setup := Setup{Options: p.opts, Ports: p.state.Ports, Store: p.store, Gate: p.gate}
	etcd, err := p.servers.Etcd(ctx, setup)
	if err != nil {
		return err
	}
	p.parts.start(base, "etcd", etcd)

	p.phase.Set("starting kube-apiserver")
	server, err := p.servers.APIServer(base, setup, apiServerFlags(p.opts, p.store, p.state.Ports))
	if err != nil {
		return err
	}
	p.parts.start(base, "kube-apiserver", server)
	wait, err := newWaiter(p.opts.Home.ComponentKubeconfig(traffic.Supervisor), p.parts.failed)
	if err != nil {
		return err
	}
	if err := wait.forAPI(ctx); err != nil {
		return err
	}
	return p.startAroundAPI(ctx, base, wait)
}

// startAroundAPI starts the parts that need an API server.
func (p *plane) startAroundAPI(ctx, base context.Context, wait *waiter) error {
	p.phase.Set("starting controllers and nodes")
	if !p.opts.WithoutControllers {
		p.parts.start(base, traffic.ControllerManager, p.servers.ControllerManager(controllerManagerFlags(p.opts, p.store)))
		p.parts.start(base, traffic.Scheduler, p.servers.Scheduler(schedulerFlags(p.opts)))
	}
	if nodes := p.opts.nodes(); nodes > 0 {
		cert, key := p.store.Kubelet()
		kubelet := standin.Options{
			Kubeconfig:  p.opts.Home.ComponentKubeconfig(traffic.Kubelet),
			Nodes:       nodes,
			Port:        p.state.Ports.Kubelet,
			CertFile:    cert,
			KeyFile:     key,
			ClientCA:    p.store.AuthorityCert(),
			Scratch:     p.opts.Home.Scratch(),
			ServerURL:   p.state.APIURL(),
			AuthorityCA: p.store.Authority().Cert,
		}
		p.parts.start(base, traffic.Kubelet, func(ctx context.Context) error { return standin.Run(ctx, kubelet) })
	}
	if err := wait.forCluster(ctx, !p.opts.WithoutControllers, p.opts.nodes()); err != nil {
		return fmt.Errorf("wait for the cluster: %w", err)
	}
	return nil
}
