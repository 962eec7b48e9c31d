package cluster

import (
	"context"
	"net/http"

	utilnet "k8s.io/apimachinery/pkg/util/net"
)

// cleanHeaders scrubs the warnings in response headers before client-go logs them. A
// webhook's warning may quote the values of a Secret, and client-go logs headers at
// verbosity 8 and above.
type cleanHeaders struct{ next http.RoundTripper }

var _ utilnet.RoundTripperWrapper = cleanHeaders{}

// scrubKey is the context key for the function that scrubs a response.
type scrubKey struct{}

// withScrub passes the scrub function to the transport through the context. If scrub is
// nil, responses aren't changed.
func withScrub(ctx context.Context, scrub func(string) string) context.Context {
	if scrub == nil {
		return ctx
	}
	return context.WithValue(ctx, scrubKey{}, scrub)
}

// RoundTrip scrubs the response if the request's context has a scrub function.
func (c cleanHeaders) RoundTrip(req *http.Request) (*http.Response, error) {
	resp, err := c.next.RoundTrip(req)
	if err != nil {
		return resp, err
	}
	if scrub, ok := req.Context().Value(scrubKey{}).(func(string) string); ok {
		cleanWarnings(resp.Header, scrub)
	}
	return resp, nil
}

// WrappedRoundTripper gives client-go access to the wrapped transport.
func (c cleanHeaders) WrappedRoundTripper() http.RoundTripper { return c.next }

// cleanWarnings replaces the warnings in a header with scrubbed ones. It drops warnings
// that can't be parsed, because they can't be scrubbed.
func cleanWarnings(h http.Header, scrub func(string) string) {
	values := h.Values("Warning")
	if len(values) == 0 {
		return
	}
	parsed, _ := utilnet.ParseWarningHeaders(values)
	h.Del("Warning")
	for _, p := range parsed {
		if text, err := utilnet.NewWarningHeader(p.Code, p.Agent, scrub(p.Text)); err == nil {
			h.Add("Warning", text)
		}
	}
}
