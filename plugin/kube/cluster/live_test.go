package cluster

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

// live returns a client for the control plane in the environment. Without one, the test
// is skipped.
func live(tb testing.TB, change ...func(*Options)) *Client {
	tb.Helper()
	file := kubeconfig(tb)
	flags := Flags()
	cache := tb.TempDir()
	flags.KubeConfig, flags.CacheDir = &file, &cache
	o := Options{Getter: flags, UserAgent: "kubectl-tazuna/test (cluster)", FieldManager: "tazuna", CacheDir: cache}
	for _, c := range change {
		c(&o)
	}
	c, err := Connect(o)
	require.NoError(tb, err)
	return c
}

func kubeconfig(tb testing.TB) string {
	tb.Helper()
	file := os.Getenv("TAZUNA_TEST_KUBECONFIG")
	if file == "" {
		tb.Skip("needs a control plane: run `make test`")
	}
	return file
}

// namespace creates a namespace for the test. It is deleted afterwards without waiting.
func namespace(tb testing.TB, c *Client) string {
	tb.Helper()
	name := fmt.Sprintf("cluster-%x", time.Now().UnixNano())
	_, err := c.Create(tb.Context(), namespaceMapping, map[string]any{
		"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": name},
	}, WriteOptions{})
	require.NoError(tb, err)
	tb.Cleanup(func() { remove(tb, namespaceMapping, "", name) })
	return name
}

// remove deletes an object with a new client, because the test's client may be broken
// and its context has ended.
func remove(tb testing.TB, m Mapping, namespace, name string) {
	tb.Helper()
	ctx := context.WithoutCancel(tb.Context())
	if err := live(tb).Delete(ctx, m, namespace, name, DeleteOptions{}); err != nil && !apierrors.IsNotFound(err) {
		tb.Errorf("clean up: %v", err)
	}
}

// gateway is a proxy in front of the control plane that can cause faults.
type gateway struct {
	address string

	mu       sync.Mutex
	arrived  int
	requests []string // "VERB path?query" of requests that were disturbed or answered
	disturb  func(n int, r *http.Request) fault
}

// fault describes what happens to one request.
type fault struct {
	instead  http.HandlerFunc // answers instead of the server
	cutAfter bool             // performs the request but drops the response
}

// viaGateway connects through a gateway. disturb receives each request with its number,
// counted from 1. A nil disturb causes no faults.
func viaGateway(t *testing.T, disturb func(n int, r *http.Request) fault, change ...func(*Options)) (*Client, *gateway) {
	t.Helper()
	cfg, err := clientcmd.BuildConfigFromFlags("", kubeconfig(t))
	require.NoError(t, err)
	target, err := url.Parse(cfg.Host)
	require.NoError(t, err)
	transport, err := rest.TransportFor(cfg)
	require.NoError(t, err)
	g := &gateway{disturb: disturb}
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.Transport = transport
	proxy.FlushInterval = -1
	proxy.ErrorHandler = func(http.ResponseWriter, *http.Request, error) { panic(http.ErrAbortHandler) }
	server := httptest.NewServer(g.handler(proxy))
	t.Cleanup(server.Close)
	g.address = server.URL

	empty := filepath.Join(t.TempDir(), "kubeconfig")
	require.NoError(t, os.WriteFile(empty, nil, 0o600))
	through := func(o *Options) { flagsOf(o).KubeConfig, flagsOf(o).APIServer = &empty, &g.address }
	return live(t, append([]func(*Options){through}, change...)...), g
}

func (g *gateway) handler(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		g.mu.Lock()
		g.arrived++
		n, disturb := g.arrived, g.disturb
		g.mu.Unlock()
		request := r.Method + " " + r.RequestURI
		var f fault
		if disturb != nil {
			f = disturb(n, r)
		}
		switch {
		case f.instead != nil:
			g.note(request)
			readAll(r)
			f.instead(w, r)
		case f.cutAfter:
			g.note(request)
			next.ServeHTTP(httptest.NewRecorder(), r)
			panic(http.ErrAbortHandler)
		default:
			next.ServeHTTP(&answerNoter{ResponseWriter: w, note: func() { g.note(request) }}, r)
		}
	})
}

func (g *gateway) note(request string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.requests = append(g.requests, request)
}

// answerNoter records a request when its response begins. It ignores refusals of a busy
// server, because the client then repeats the request, and tests count it as one.
type answerNoter struct {
	http.ResponseWriter

	note func()
}

func (w *answerNoter) WriteHeader(status int) {
	if status < http.StatusInternalServerError && status != http.StatusTooManyRequests {
		w.note()
	}
	w.ResponseWriter.WriteHeader(status)
}

func (w *answerNoter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// take returns the requests since the last call.
func (g *gateway) take() []string {
	g.mu.Lock()
	defer g.mu.Unlock()
	all := g.requests
	g.requests, g.arrived = nil, 0
	return all
}

func (g *gateway) setDisturb(f func(n int, r *http.Request) fault) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.disturb = f
}

// once disturbs the first request for which when returns true.
func once(when func(*http.Request) bool, f fault) func(int, *http.Request) fault {
	var done sync.Once
	return func(_ int, r *http.Request) (found fault) {
		if when(r) {
			done.Do(func() { found = f })
		}
		return found
	}
}

// writes reports whether a request is a write and not a dry-run.
func writes(r *http.Request) bool {
	return r.Method != http.MethodGet && r.URL.Query().Get("dryRun") == ""
}

// installGadgets creates the CRD in testdata and waits until the kind is served. Each
// test has its own API group, so that tests don't affect each other.
func installGadgets(t *testing.T, c *Client) Mapping {
	t.Helper()
	group := fmt.Sprintf("t%x.demo.example", time.Now().UnixNano())
	crd := gadgetCRD(t, group)
	crds := mustMap(t, c, "apiextensions.k8s.io", "CustomResourceDefinition", "v1")
	_, err := c.Apply(t.Context(), crds, crd, ApplyOptions{Validation: ValidateStrict})
	require.NoError(t, err)
	t.Cleanup(func() { remove(t, crds, "", "gadgets."+group) })
	var m Mapping
	require.Eventually(t, func() bool {
		c.InvalidateDiscovery()
		m, err = c.Mapping(t.Context(), groupKind(group, "Gadget"), "v1")
		return err == nil
	}, 20*time.Second, 100*time.Millisecond, "%v", err)
	// Discovery may list the kind slightly before the server handles it.
	require.Eventually(t, func() bool {
		_, err := c.List(t.Context(), m, ListOptions{})
		return err == nil
	}, 20*time.Second, 100*time.Millisecond)
	return m
}

func gadgetCRD(t *testing.T, group string) map[string]any {
	t.Helper()
	data, err := os.ReadFile("testdata/gadget-crd.yaml")
	require.NoError(t, err)
	return fromYAML(t, strings.ReplaceAll(string(data), "schema.demo.example", group))
}

func isGone(err error) bool { return apierrors.IsNotFound(err) }
