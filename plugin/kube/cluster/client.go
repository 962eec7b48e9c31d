package cluster

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/version"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/utils/clock"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// Options select the cluster and the user.
type Options struct {
	// Getter reads kubeconfig and flags like kubectl; see Flags.
	Getter genericclioptions.RESTClientGetter
	// Plugins limits which credential plugins may be started. If it is empty, all
	// plugins in the kubeconfig may be started.
	Plugins clientcmdapi.PluginPolicy
	// UserAgent is sent with every request of this client.
	UserAgent string
	// FieldManager is the default field manager of writes.
	FieldManager string
	// CacheDir is the directory for cached schemas. If it is empty, schemas are only
	// cached in memory.
	CacheDir string
	// Warn receives the texts of the server's Warning headers, each text once. It may
	// be nil.
	Warn func(string)
	// Clock is used for pauses between attempts. The default is the real clock.
	Clock clock.WithTicker
	// MaxRequests limits the concurrent requests, apart from watches, log streams, discovery and the
	// renewals of Leases. The limit shrinks while the server throttles requests. 0 means no limit.
	MaxRequests int
	// RetryFor limits how long a request is repeated while the server fails or can't be
	// reached. 0 means 30 s. If the server only throttles requests, the limit is four
	// times as long.
	RetryFor time.Duration
	// Scrub removes the secret values of the bodies from a text of the server. The
	// default is mask.ScrubAnswer.
	Scrub func(text string, bodies ...map[string]any) string
}

// Client sends requests to one API server. It is safe for concurrent use.
type Client struct {
	getter       genericclioptions.RESTClientGetter
	http         *http.Client
	base         *url.URL
	timeout      time.Duration
	fieldManager string
	clock        clock.WithTicker
	limiter      *Limiter
	limited      bool // requests need a slot of the limiter
	throttle     *throttle
	outage       *outage
	login        *login
	warnings     *Warnings
	retryFor     time.Duration
	jitter       func() float64
	scrub        func(text string, bodies ...map[string]any) string

	discovery *discoveryCache
	schemas   *schemaStore

	once struct {
		sync.Mutex
		clusterUID    string
		clusterUIDset bool
	}
	// lastVersion is the last result of ServerVersion.
	lastVersion atomic.Pointer[version.Info]
}

// Connect reads the kubeconfig and creates a client without sending a request.
func Connect(o Options) (*Client, error) {
	warnings := NewWarnings(o.Warn)
	downloading := make(chan struct{})
	onDownload := sync.OnceFunc(func() { close(downloading) })
	flags, ok := o.Getter.(*genericclioptions.ConfigFlags)
	if ok && flags.WrapConfigFn == nil {
		// The flags create the discovery client, which needs the same settings as this
		// client.
		flags.WrapConfigFn = func(cfg *rest.Config) *rest.Config {
			cfg = configure(cfg, o, warnings)
			cfg.Wrap(func(next http.RoundTripper) http.RoundTripper {
				return revalidated{&discoveryRoots{next: next, onDownload: onDownload}}
			})
			renewToken(cfg, flags)
			return cfg
		}
	}
	cfg, err := o.Getter.ToRESTConfig()
	if err != nil {
		return nil, fmt.Errorf("read the kubeconfig: %w", err)
	}
	cached, err := o.Getter.ToDiscoveryClient()
	if err != nil {
		return nil, fmt.Errorf("prepare discovery: %w", err)
	}
	c, err := newClient(cfg, o, warnings)
	if err != nil {
		return nil, err
	}
	c.discovery = newDiscoveryCache(discovery.ToCachedDiscoveryInterfaceWithContext(cached))
	c.discovery.downloading = downloading
	return c, nil
}

// configure returns a copy of a config with the user agent, the warning handler, the policy for
// credential plugins and the check for answers of proxies.
func configure(cfg *rest.Config, o Options, warnings *Warnings) *rest.Config {
	cfg = Restrict(cfg, o.Plugins)
	cfg.WarningHandlerWithContext = warnings
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper { return proxyCheck{next} })
	if o.UserAgent != "" {
		cfg.UserAgent = o.UserAgent
	}
	return cfg
}

// Restrict returns a copy of a config whose credential plugin only starts if the policy
// allows it.
func Restrict(cfg *rest.Config, policy clientcmdapi.PluginPolicy) *rest.Config {
	cfg = rest.CopyConfig(cfg)
	if cfg.ExecProvider != nil {
		restricted := *cfg.ExecProvider
		restricted.PluginPolicy = policy
		cfg.ExecProvider = &restricted
	}
	return cfg
}

// newClient creates a client without discovery.
func newClient(cfg *rest.Config, o Options, warnings *Warnings) (*Client, error) {
	cfg = configure(cfg, o, warnings)
	base, _, err := rest.DefaultServerUrlFor(cfg)
	if err != nil {
		return nil, fmt.Errorf("server address %q: %w", cfg.Host, err)
	}
	timeout := cfg.Timeout
	cfg.Timeout = 0 // applied to each attempt instead, because a watch takes longer
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper { return cleanHeaders{next} })
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper { return loginSignal{next} })
	httpClient, err := rest.HTTPClientFor(cfg)
	if err != nil {
		return nil, fmt.Errorf("prepare the connection to %s: %w", cfg.Host, err)
	}
	o = withDefaults(o)
	credentials, err := newLogin(cfg, o.Clock)
	if err != nil {
		return nil, fmt.Errorf("prepare the login to %s: %w", cfg.Host, err)
	}
	return &Client{
		getter:       o.Getter,
		http:         httpClient,
		base:         base,
		timeout:      timeout,
		fieldManager: o.FieldManager,
		clock:        o.Clock,
		limiter:      NewLimiter(o.MaxRequests, o.Clock),
		limited:      o.MaxRequests > 0,
		throttle:     newThrottle(),
		outage:       &outage{},
		login:        credentials,
		warnings:     warnings,
		retryFor:     o.RetryFor,
		jitter:       rand.Float64,
		scrub:        o.Scrub,
		schemas:      newSchemaStore(o.CacheDir, cfg.Host),
	}, nil
}

func withDefaults(o Options) Options {
	if o.Clock == nil {
		o.Clock = clock.RealClock{}
	}
	if o.RetryFor == 0 {
		o.RetryFor = defaultRetryFor
	}
	if o.Scrub == nil {
		o.Scrub = mask.ScrubAnswer
	}
	return o
}

// Flags returns kubectl's connection flags with kubectl's limits for discovery.
func Flags() *genericclioptions.ConfigFlags {
	return genericclioptions.NewConfigFlags(true).WithDiscoveryBurst(300).WithDiscoveryQPS(50)
}

// Limiter returns the limiter that this client informs about throttled requests.
func (c *Client) Limiter() *Limiter { return c.limiter }

// manager returns the field manager of one write.
func (c *Client) manager(wanted string) string {
	if wanted != "" {
		return wanted
	}
	return c.fieldManager
}

// noGroupKind is used for requests that aren't about an object.
var noGroupKind = schema.GroupKind{}
