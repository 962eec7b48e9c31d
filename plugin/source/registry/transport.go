package registry

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"time"

	"oras.land/oras-go/v2/registry/remote/retry"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
)

// answerTimeout is how long a server may take until it starts to answer.
const answerTimeout = time.Minute

// newTransport returns a transport that repeats requests after temporary failures, and cancels
// responses that stall.
func newTransport(o Options) (stallGuard, error) {
	base := o.Transport
	if base == nil {
		var err error
		base, err = newBase(o)
		if err != nil {
			return stallGuard{}, err
		}
	}
	policy := &retry.GenericPolicy{
		Retryable: retry.DefaultPredicate,
		Backoff:   retry.ExponentialBackoff(o.Retry.MinWait, 2, 0.1),
		MinWait:   o.Retry.MinWait,
		MaxWait:   o.Retry.MaxWait,
		MaxRetry:  o.Retry.Attempts - 1,
	}
	return stallGuard{
		base:  &retry.Transport{Base: base, Policy: func() retry.Policy { return policy }},
		limit: o.Retry.Stall,
	}, nil
}

// newBase returns the standard transport with additional certificates and a timeout for
// answers.
func newBase(o Options) (http.RoundTripper, error) {
	standard, ok := http.DefaultTransport.(*http.Transport)
	if !ok {
		return nil, errors.New("registry: the standard transport was replaced; set Options.Transport")
	}
	base := standard.Clone()
	base.ResponseHeaderTimeout = answerTimeout
	base.TLSClientConfig = &tls.Config{MinVersion: tls.VersionTLS12, InsecureSkipVerify: o.Insecure}
	if o.CertFile != "" {
		pair, err := tls.LoadX509KeyPair(o.CertFile, o.KeyFile)
		if err != nil {
			return nil, fmt.Errorf("read client certificate %s: %w", o.CertFile, err)
		}
		base.TLSClientConfig.Certificates = []tls.Certificate{pair}
	}
	if o.CAFile == "" && len(o.CA) == 0 {
		return base, nil
	}
	pool, err := certificates(o.CAFile, o.CA)
	if err != nil {
		return nil, err
	}
	base.TLSClientConfig.RootCAs = pool
	return base, nil
}

// certificates returns the certificates of the system, of a file and of a PEM text.
// file may be "" and given may be nil.
func certificates(file string, given []byte) (*x509.CertPool, error) {
	pool, err := x509.SystemCertPool()
	if err != nil {
		pool = x509.NewCertPool() // the system has no certificates
	}
	if file != "" {
		pem, err := inputfile.ReadText(file)
		if err != nil {
			return nil, fmt.Errorf("read CA file: %w", err)
		}
		if !pool.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("CA file %s: wanted certificates in PEM, found none", file)
		}
	}
	if len(given) > 0 && !pool.AppendCertsFromPEM(given) {
		return nil, errors.New("CA: wanted certificates in PEM, found none")
	}
	return pool, nil
}
