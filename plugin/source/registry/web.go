package registry

import "net/http"

// NewTransport returns the transport of this package for chart repositories, with its certificates
// and repetition. A request fails if no data arrives for the duration Retry.Stall.
func NewTransport(o Options) (http.RoundTripper, error) {
	transport, err := newTransport(o.withDefaults())
	transport.fromStart = true
	return transport, err
}
