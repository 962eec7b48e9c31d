package external

import (
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/pki"
)

func TestProxyForwardsTheUser(t *testing.T) {
	authority, stranger := must(pki.NewAuthority("ours")), must(pki.NewAuthority("theirs"))
	backend := startTLS(t, authority, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.Header.Get("Authorization"))
		for _, c := range r.TLS.PeerCertificates {
			fmt.Fprintf(w, " %s %v expired=%t", c.Subject.CommonName, c.Subject.Organization, c.NotAfter.Before(time.Now()))
		}
	}))
	front := startTLS(t, authority, newProxy(backend.Listener.Addr().String(), authority))

	tests := map[string]struct {
		issuer *pki.Authority
		client pki.Client
		want   string // empty: the connection is closed
	}{
		"certificate":       {authority, pki.Client{Name: "ada", Groups: []string{"dev"}}, "Bearer x ada [dev] expired=false"},
		"expired":           {authority, pki.Client{Name: "bob", Expired: true}, "Bearer x bob [] expired=true"},
		"only a token":      {nil, pki.Client{}, "Bearer x"},
		"another authority": {stranger, pki.Client{Name: "eve"}, ""},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			config := &tls.Config{RootCAs: authority.Pool()}
			if test.issuer != nil {
				config.Certificates = load(must(test.issuer.IssueClient(test.client)))
			}
			request := must(http.NewRequest(http.MethodGet, front.URL, nil))
			request.Header.Set("Authorization", "Bearer x")
			got := ""
			if response, err := (&http.Transport{TLSClientConfig: config}).RoundTrip(request); err == nil {
				defer response.Body.Close()
				got = string(must(io.ReadAll(response.Body)))
			}
			if got != test.want {
				t.Errorf("the backend saw %q, want %q", got, test.want)
			}
		})
	}
}

func startTLS(t *testing.T, authority *pki.Authority, handler http.Handler) *httptest.Server {
	t.Helper()
	server := httptest.NewUnstartedServer(handler)
	server.TLS = &tls.Config{
		ClientAuth: tls.RequestClientCert, Certificates: load(must(authority.IssueServer("test", []string{"127.0.0.1"}))),
	}
	server.StartTLS()
	t.Cleanup(server.Close)
	return server
}

func load(pair pki.Pair) []tls.Certificate {
	return []tls.Certificate{must(tls.X509KeyPair(pair.Cert, pair.Key))}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
