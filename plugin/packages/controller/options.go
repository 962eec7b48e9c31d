package controller

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/catalog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/queue"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
)

// Options configures Run.
type Options struct {
	Config *rest.Config
	// Runtime runs the applications. It reports to Store, which must be created with
	// Changes.Changed.
	Runtime Runtime
	Store   *status.Store
	Changes *Changes
	// Queues returns the task queues of the applications for the metrics. If nil, these
	// metrics are off.
	Queues func() queue.Dump
	// Open connects to a repository, as catalog.Open does.
	Open func(api.RegistrySpec) (catalog.Catalog, error)
	// ForgetKinds drops cached discovery data. It is called at regular intervals, since
	// kinds may have changed. It may be nil.
	ForgetKinds func(context.Context)
	// Quota limits the size of the settings per namespace. If nil, there is no limit.
	Quota *SettingsQuota
	// FindInstalled returns the version in the release of an Application, or "". It may be nil.
	FindInstalled func(context.Context, *api.Application) (string, error)
	// Namespaces are the namespaces whose Applications are reconciled. If empty, all are.
	Namespaces []string
	// PlatformVersion is checked against requirements on the platform. If empty, no such
	// requirement is met.
	PlatformVersion string
	// SystemNamespace holds the leader's Lease and the ConfigMap platform.
	SystemNamespace string
	// Version is the program version for the label of the Lease. It may be empty.
	Version string
	// Pod is the name of this process's Pod in SystemNamespace, for the label of the Lease.
	// It is empty outside a cluster.
	Pod string
	// LeaderElection allows several controllers. Only one is active at a time.
	LeaderElection bool
	// InstallDefinitions applies the CustomResourceDefinitions at the start.
	InstallDefinitions bool
	// MetricsAddress and HealthAddress are HOST:PORT or :PORT. If empty, the server is off.
	MetricsAddress, HealthAddress string
	Clock                         clock.WithTicker
	Log                           *slog.Logger
	Timing                        Timing
	// Masker is that of the process.
	Masker mask.Masker
}

// Timing holds intervals and timeouts. Zero fields take the values of DefaultTiming.
type Timing struct {
	// RetryMin and RetryMax bound the delay before a failed reconcile is retried. The delay
	// doubles each time.
	RetryMin, RetryMax time.Duration
	// StatusPause is the minimum time between two writes of an Application's status.
	StatusPause time.Duration
	// ScanTimeout limits a scan that sets no timeout itself.
	ScanTimeout time.Duration
	// Youth is how long a package without versions is kept. The cache may not have its
	// versions yet.
	Youth time.Duration
	// Look is the polling interval for the version of Kubernetes, which no watch reports.
	Look time.Duration
	// Shutdown limits how long running work may take to stop.
	Shutdown time.Duration
	// Lease, Renew and RetryLease are the timings of the leader election.
	Lease, Renew, RetryLease time.Duration
}

// DefaultTiming returns the timing of Deckhouse: retries after 15 s to 2 h.
func DefaultTiming() Timing {
	return Timing{
		RetryMin:    15 * time.Second,
		RetryMax:    2 * time.Hour,
		StatusPause: 300 * time.Millisecond,
		ScanTimeout: 5 * time.Minute,
		Youth:       10 * time.Second,
		Look:        4 * time.Minute,
		Shutdown:    30 * time.Second,
		Lease:       15 * time.Second,
		Renew:       10 * time.Second,
		RetryLease:  2 * time.Second,
	}
}

// DefaultSystemNamespace is the default namespace of the controller's own objects.
const DefaultSystemNamespace = "tazuna-system"

// LeaseName is the name of the leader's Lease.
const LeaseName = "packages-controller"

func (o Options) withDefaults() (Options, error) {
	switch {
	case o.Config == nil, o.Runtime == nil, o.Store == nil, o.Changes == nil, o.Open == nil, o.Log == nil:
		return o, errors.New("controller: Config, Runtime, Store, Changes, Open and Log are required")
	}
	if o.Clock == nil {
		o.Clock = clock.RealClock{}
	}
	if o.Quota == nil {
		o.Quota = &SettingsQuota{}
	}
	if o.SystemNamespace == "" {
		o.SystemNamespace = DefaultSystemNamespace
	}
	o.Timing = o.Timing.withDefaults()
	return o, nil
}

func (t Timing) withDefaults() Timing {
	d := DefaultTiming()
	for _, field := range []struct {
		value    *time.Duration
		fallback time.Duration
	}{
		{&t.RetryMin, d.RetryMin},
		{&t.RetryMax, d.RetryMax},
		{&t.StatusPause, d.StatusPause},
		{&t.ScanTimeout, d.ScanTimeout},
		{&t.Youth, d.Youth},
		{&t.Look, d.Look},
		{&t.Shutdown, d.Shutdown},
		{&t.Lease, d.Lease},
		{&t.Renew, d.Renew},
		{&t.RetryLease, d.RetryLease},
	} {
		if *field.value == 0 {
			*field.value = field.fallback
		}
	}
	return t
}
