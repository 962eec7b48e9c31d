package external

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/pki"
)

const headerTimeout = 30 * time.Second

// listen opens a port on loopback. Port 0 selects a free one.
func listen(port int) (net.Listener, error) {
	listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	if err != nil {
		return nil, fmt.Errorf("listen beside kube-apiserver: %w", err)
	}
	return listener, nil
}

// serveTLS returns a Server that answers with the API server's certificate.
func serveTLS(listener net.Listener, store *pki.Store, clients tls.ClientAuthType, handler http.Handler) cluster.Server {
	server := &http.Server{
		Handler: handler, ReadHeaderTimeout: headerTimeout,
		TLSConfig: &tls.Config{ClientAuth: clients, ClientCAs: store.Authority().Pool()},
	}
	return func(ctx context.Context) error {
		defer context.AfterFunc(ctx, func() { _ = server.Close() })() // ServeTLS reports the end
		cert, key := store.APIServer()
		return server.ServeTLS(listener, cert, key)
	}
}
