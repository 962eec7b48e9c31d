package cluster

import (
	"net/http"
	"strings"

	utilnet "k8s.io/apimachinery/pkg/util/net"
)

// revalidated makes kubectl's discovery cache check its entries with the server, using
// their ETag. It applies to responses without an expiry time, which includes discovery.
// Without it, the cache treats a response as fresh if its Date is in the future. Users
// whose clock is behind the server's clock would then not see new kinds until their
// clock has caught up.
type revalidated struct{ next http.RoundTripper }

var _ utilnet.RoundTripperWrapper = revalidated{}

// RoundTrip implements http.RoundTripper.
func (r revalidated) RoundTrip(req *http.Request) (*http.Response, error) {
	resp, err := r.next.RoundTrip(req)
	if err != nil {
		return resp, err
	}
	if resp.Header.Get("Expires") == "" && !strings.Contains(resp.Header.Get("Cache-Control"), "max-age") {
		resp.Header.Set("Cache-Control", "no-cache")
	}
	return resp, nil
}

// WrappedRoundTripper returns the transport below.
func (r revalidated) WrappedRoundTripper() http.RoundTripper { return r.next }

// CancelRequest does nothing, since contexts cancel requests. The disk cache of client-go logs an
// error without it.
func (revalidated) CancelRequest(*http.Request) {}
