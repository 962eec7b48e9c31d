package registry

import (
	"fmt"
	"net/http"
	"sync"

	"oras.land/oras-go/v2/registry/remote"
	"oras.land/oras-go/v2/registry/remote/auth"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// Client reads from and writes to registries and layouts. It is safe for concurrent
// use.
type Client struct {
	options Options
	logins  *logins
	// stores reads the credential files, and cache opens the cache. Both do so on first
	// use, because reading a layout needs neither.
	stores func() ([]credentialStore, error)
	cache  func() *cache // returns nil if there is no cache
	pruned sync.Once

	mu            sync.Mutex
	authenticated bool          // whether credentials were found for a host
	credentials   *mask.Secrets // hidden in errors
}

// New creates a client without contacting a server. It only fails if the CA
// certificates can't be read. Invalid credential files cause an error at the first
// request that needs them. If the cache can't be opened, Options.Warn receives a
// warning and the client works without a cache.
func New(o Options) (*Client, error) {
	o = o.withDefaults()
	transport, err := newTransport(o)
	if err != nil {
		return nil, err
	}
	c := &Client{options: o}
	c.stores = sync.OnceValues(func() ([]credentialStore, error) {
		return openStores(o.DockerConfig, o.CredentialFiles)
	})
	c.cache = sync.OnceValue(c.openCache)
	c.addSecrets(o.Credentials.Password, o.Credentials.Token)
	c.logins = &logins{
		client:    &http.Client{Transport: transport},
		userAgent: o.UserAgent,
		find:      c.credential,
		clients:   map[int]*auth.Client{},
		accepted:  map[string]int{},
	}
	return c, nil
}

// repository returns the repository of a reference without contacting the server.
func (c *Client) repository(ref Reference) (*remote.Repository, error) {
	if c.options.Offline {
		return nil, fmt.Errorf("%w, and offline mode allows no requests", ErrOffline)
	}
	return &remote.Repository{
		Client:           c.logins,
		Reference:        ref.WithTag("").toORAS(),
		PlainHTTP:        c.options.PlainHTTP,
		TagListMaxPages:  c.options.Limits.Tags/100 + 1,
		MaxMetadataBytes: c.options.Limits.Manifest,
		// Garbage collection of referrers is only needed for manifests with a subject.
		// This package pushes none.
		SkipReferrersGC: true,
	}, nil
}
