package e2e

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strconv"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/clientcmd/api"
)

// cmdProxy writes a kubeconfig for a proxy with one of the habits of real ones.
func cmdProxy(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: proxy FILE max-body BYTES | silent-after SECONDS | page STATUS")
	}
	number, err := strconv.Atoi(args[2])
	ts.Check(err)
	proxy := newProxy(ts)
	switch args[1] {
	case "max-body":
		serveProxy(ts, args[0], withPage(proxy, http.StatusRequestEntityTooLarge, func(r *http.Request) bool { return r.ContentLength > int64(number) }))
	case "page":
		serveProxy(ts, args[0], withPage(proxy, number, func(*http.Request) bool { return true }))
	case "silent-after":
		proxy.ModifyResponse = func(r *http.Response) error {
			if r.Request.URL.Query().Has("watch") {
				r.Body = &fadingBody{r.Body, r.Request.Context(), time.Now().Add(time.Duration(number) * time.Second)}
			}
			return nil
		}
		serveProxy(ts, args[0], proxy)
	default:
		ts.Fatalf("unknown habit %q", args[1])
	}
}

// withPage answers the selected requests with a web page.
func withPage(next http.Handler, status int, selects func(*http.Request) bool) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if !selects(r) {
			next.ServeHTTP(w, r)
			return
		}
		_, _ = io.Copy(io.Discard, r.Body) // otherwise the client may see a reset, and not the page
		w.Header().Set("Content-Type", "text/html")
		w.WriteHeader(status)
		fmt.Fprint(w, "<html><title>Company gateway</title></html>")
	}
}

// fadingBody is a stream that stays open after a time, but passes no more data.
type fadingBody struct {
	io.ReadCloser
	request context.Context
	until   time.Time
}

func (b *fadingBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if time.Now().Before(b.until) {
		return n, err
	}
	<-b.request.Done()
	return 0, io.EOF
}

// newProxy returns a proxy to the control plane of a script, with the script's credentials.
func newProxy(ts *testscript.TestScript) *httputil.ReverseProxy {
	config, err := clientcmd.BuildConfigFromFlags("", ts.Getenv("KUBECONFIG"))
	ts.Check(err)
	transport, err := rest.TransportFor(config)
	ts.Check(err)
	target, err := url.Parse(config.Host)
	ts.Check(err)
	return &httputil.ReverseProxy{
		Transport:     transport,
		FlushInterval: -1, // for watches
		Rewrite:       func(r *httputil.ProxyRequest) { r.SetURL(target) },
	}
}

// serveProxy serves a proxy until the script ends, and writes a kubeconfig for it.
func serveProxy(ts *testscript.TestScript, file string, proxy http.Handler) {
	server := httptest.NewServer(proxy)
	ts.Defer(func() {
		server.CloseClientConnections() // otherwise watches would not end
		server.Close()
	})
	kubeconfig, err := clientcmd.LoadFromFile(ts.Getenv("KUBECONFIG"))
	ts.Check(err)
	for _, c := range kubeconfig.Clusters {
		*c = api.Cluster{Server: server.URL}
	}
	for _, u := range kubeconfig.AuthInfos {
		*u = api.AuthInfo{} // the proxy has the credentials
	}
	ts.Check(clientcmd.WriteToFile(*kubeconfig, ts.MkAbs(file)))
}
