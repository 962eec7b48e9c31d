package cluster

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	utilnet "k8s.io/apimachinery/pkg/util/net"
)

// defaultDiscoveryTimeout is that of client-go.
const defaultDiscoveryTimeout = 32 * time.Second

// discoveryRoots requests /apis together with /api, since client-go reads one after the other. If the cache on disk
// only revalidates its entries, the requests pass unchanged.
type discoveryRoots struct {
	next http.RoundTripper
	// onDownload is called before the requests.
	onDownload func()
	early      atomic.Pointer[earlyGroups]
}

// earlyGroups is a request for /apis. The other fields are valid when done is closed.
type earlyGroups struct {
	request  *http.Request
	done     chan struct{}
	response *http.Response
	err      error
}

var _ utilnet.RoundTripperWrapper = &discoveryRoots{}

// RoundTrip implements http.RoundTripper.
func (d *discoveryRoots) RoundTrip(req *http.Request) (*http.Response, error) {
	early := d.early.Load()
	switch {
	case early != nil && early.answers(req) && d.early.CompareAndSwap(early, nil):
		return early.await(req.Context())
	case !isForCoreGroup(req):
	case req.Header.Get("If-None-Match") != "":
		d.early.Store(nil)
	default:
		d.onDownload()
		d.early.Store(d.requestGroups(req))
	}
	return d.next.RoundTrip(req)
}

// isForCoreGroup needs the media type, because an object can have the name "api" too.
func isForCoreGroup(req *http.Request) bool {
	isDiscovery := strings.Contains(req.Header.Get("Accept"), "as=APIGroupDiscoveryList")
	return isDiscovery && strings.HasSuffix(req.URL.Path, "/api")
}

func (d *discoveryRoots) requestGroups(core *http.Request) *earlyGroups {
	deadline, hasDeadline := core.Context().Deadline()
	if !hasDeadline {
		deadline = time.Now().Add(defaultDiscoveryTimeout)
	}
	// The context of a request ends with its response.
	ctx, cancel := context.WithDeadline(context.WithoutCancel(core.Context()), deadline)
	early := &earlyGroups{request: core.Clone(ctx), done: make(chan struct{})}
	early.request.URL.Path += "s"
	go func() {
		defer cancel()
		defer close(early.done)
		early.err = early.download(d.next)
	}()
	return early
}

// download reads the whole response, so that an unused one holds no connection.
func (e *earlyGroups) download(transport http.RoundTripper) error {
	response, err := transport.RoundTrip(e.request)
	if err != nil {
		return err
	}
	defer drop(response.Body)
	body, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	response.Body = io.NopCloser(bytes.NewReader(body))
	e.response = response
	return nil
}

func (e *earlyGroups) answers(req *http.Request) bool {
	return req.URL.String() == e.request.URL.String() && req.Header.Get("Accept") == e.request.Header.Get("Accept")
}

func (e *earlyGroups) await(ctx context.Context) (*http.Response, error) {
	select {
	case <-e.done:
		return e.response, e.err
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}

// WrappedRoundTripper returns the transport below.
func (d *discoveryRoots) WrappedRoundTripper() http.RoundTripper { return d.next }
