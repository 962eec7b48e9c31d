package cluster

import (
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/home"
)

const (
	// autoNodes selects the default number of nodes.
	autoNodes    = -1
	defaultNodes = 2
)

// Options configures a control plane.
type Options struct {
	// Home is the directory with all data.
	Home home.Home
	// Fsync makes etcd flush to disk. It is off by default, since it dominates the time of writes
	// and only disk benchmarks need it.
	Fsync bool
	// InstalledEtcd makes the launcher start the program etcd, so that a test can meet an old version.
	InstalledEtcd bool
	// WithoutControllers leaves out the controller manager and the scheduler.
	WithoutControllers bool
	// Nodes is the number of stand-in nodes. A negative value means two, or zero without
	// controllers, since no scheduler runs then.
	Nodes int
	// APIServerFlags are additional flags of kube-apiserver, as name=value.
	APIServerFlags []string
	// MaxAge stops the control plane after this time; zero means never.
	MaxAge time.Duration
}

// DefaultOptions returns the default options.
func DefaultOptions() Options {
	// A forgotten control plane uses 300 MiB. No test runs this long.
	return Options{Nodes: autoNodes, MaxAge: 6 * time.Hour}
}

func (o Options) nodes() int {
	switch {
	case o.Nodes >= 0:
		return o.Nodes
	case o.WithoutControllers:
		return 0
	default:
		return defaultNodes
	}
}
