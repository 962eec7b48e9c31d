package external

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/pki"
)

// newFront listens on the port of the API. It passes requests through the gate to the API server.
func newFront(setup cluster.Setup) (cluster.Server, error) {
	listener, err := listen(setup.Ports.API)
	if err != nil {
		return nil, err
	}
	proxy := newProxy(fmt.Sprintf("127.0.0.1:%d", setup.Ports.Backend), setup.Store.Authority())
	return serveTLS(setup.Gate.Listen(listener), setup.Store, tls.RequestClientCert, setup.Gate.Wrap(proxy)), nil
}

// newProxy returns a handler that forwards each request to the backend as the same user.
func newProxy(backend string, authority *pki.Authority) http.Handler {
	return &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme, r.Out.URL.Host = "https", backend
			r.Out.URL.RawQuery = r.In.URL.RawQuery
		},
		Transport: &userTransports{authority: authority, open: map[transportKey]*http.Transport{}},
		// Clients leave watches all the time. That isn't worth a line in the log.
		ErrorLog: log.New(io.Discard, "", 0),
		// A client must see a server that is down as a lost connection, not as a proxy's answer.
		ErrorHandler: func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) },
	}
}

// userTransports has one transport for each client certificate. The proxy doesn't have the keys of
// clients, so it presents a copy of each certificate with a key of its own.
type userTransports struct {
	authority *pki.Authority

	mu   sync.Mutex
	open map[transportKey]*http.Transport
}

type transportKey struct {
	certificate string // empty if the client has none
	// upgrade selects HTTP/1, which exec and port-forward need.
	upgrade bool
}

// RoundTrip implements http.RoundTripper.
func (u *userTransports) RoundTrip(r *http.Request) (*http.Response, error) {
	transport, err := u.find(r.TLS.PeerCertificates, r.Header.Get("Upgrade") != "")
	if err != nil {
		return nil, err
	}
	return transport.RoundTrip(r)
}

func (u *userTransports) find(chain []*x509.Certificate, upgrade bool) (*http.Transport, error) {
	key := transportKey{upgrade: upgrade}
	if len(chain) > 0 {
		key.certificate = string(chain[0].Raw)
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if transport, ok := u.open[key]; ok {
		return transport, nil
	}
	config := &tls.Config{RootCAs: u.authority.Pool()}
	if len(chain) > 0 {
		pair, err := u.authority.Reissue(chain[0])
		if err != nil {
			return nil, err
		}
		certificate, err := tls.X509KeyPair(pair.Cert, pair.Key)
		if err != nil {
			return nil, fmt.Errorf("load the copy of a client certificate: %w", err)
		}
		config.Certificates = []tls.Certificate{certificate}
	}
	u.open[key] = &http.Transport{TLSClientConfig: config, ForceAttemptHTTP2: !upgrade, DisableCompression: true}
	return u.open[key], nil
}
