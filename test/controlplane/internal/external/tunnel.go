package external

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/home"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/standin"
)

const dialTimeout = 5 * time.Second

// egressConfig sends the API server's connections to nodes, webhooks and aggregated servers through
// an HTTP proxy.
const egressConfig = `{"apiVersion": "apiserver.k8s.io/v1beta1", "kind": "EgressSelectorConfiguration",
"egressSelections": [{"name": "cluster", "connection": {"proxyProtocol": "HTTPConnect", "transport": {"tcp": {
  "url": %q, "tlsConfig": {"caBundle": %q, "clientCert": %q, "clientKey": %q}}}}}]}
`

// newTunnel simulates the network of the Pods for the API server. It also returns the file that
// tells the API server to use it.
func newTunnel(setup cluster.Setup) (tunnel cluster.Server, configFile string, err error) {
	listener, err := listen(0)
	if err != nil {
		return nil, "", err
	}
	cert, key := setup.Store.ToKubelet()
	config := fmt.Appendf(nil, egressConfig, "https://"+listener.Addr().String(), setup.Store.AuthorityCert(), cert, key)
	tunnel = serveTLS(listener, setup.Store, tls.RequireAndVerifyClientCert, http.HandlerFunc(connect))
	return tunnel, setup.Home.EgressConfig(), home.WriteFile(setup.Home.EgressConfig(), config)
}

// connect answers a CONNECT request for the address of a Pod or a node.
func connect(w http.ResponseWriter, r *http.Request) {
	host, port, err := net.SplitHostPort(r.RequestURI)
	if err != nil || r.Method != http.MethodConnect {
		http.Error(w, "wanted CONNECT HOST:PORT", http.StatusBadRequest)
		return
	}
	dialer := net.Dialer{Timeout: dialTimeout}
	pod, err := dialer.DialContext(r.Context(), "tcp", net.JoinHostPort(standin.ProcessAddress(host), port))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	defer func() { _ = pod.Close() }()
	server, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	defer func() { _ = server.Close() }()
	fmt.Fprint(server, "HTTP/1.1 200 OK\r\n\r\n")
	// An error of either direction is the end of the connection.
	go func() {
		_, _ = io.Copy(pod, server)
		_ = pod.Close()
	}()
	_, _ = io.Copy(server, pod)
}
