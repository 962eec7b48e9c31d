package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
)

const (
	// maxLoginFailures is the number of failures in a row after which reads share the last one.
	maxLoginFailures = 2
	// loginPause is how long they share it.
	loginPause = 5 * time.Second
)

// login lets requests get the credentials of a credential plugin one at a time. client-go keeps credentials, but
// forgets a failure. So each request would start the plugin again, and each start may take seconds or open a browser.
type login struct {
	clock clock.PassiveClock
	host  string
	// probe only gets the credentials, and sends nothing. It is nil without a plugin.
	probe http.RoundTripper
	// hasSucceeded is set if the last request has got credentials.
	hasSucceeded atomic.Bool

	mu       sync.Mutex
	failures int
	failedAt time.Time
	lastErr  error
}

func newLogin(cfg *rest.Config, now clock.PassiveClock) (*login, error) {
	l := &login{clock: now, host: cfg.Host}
	if cfg.ExecProvider == nil {
		return l, nil
	}
	cfg = rest.CopyConfig(cfg)
	cfg.WrapTransport = nil
	transportConfig, err := cfg.TransportConfig()
	if err != nil {
		return nil, err
	}
	if transportConfig.WrapTransport == nil { // a token or a certificate replaces the plugin
		return l, nil
	}
	// client-go shares the credentials among all transports of a config.
	l.probe = transportConfig.WrapTransport(loginSignal{noServer{}})
	return l, nil
}

// send passes a request to do, whose transport must contain a loginSignal. It returns a *connectionError if there are
// no credentials. A write always tries to get them, so that a run can save its record and keep its lock as soon as
// the login returns.
func (l *login) send(req *http.Request, isWrite bool, do func(*http.Request) (*http.Response, error)) (*http.Response, error) {
	if l.probe == nil {
		return do(req)
	}
	l.mu.Lock()
	unlock := sync.OnceFunc(l.mu.Unlock)
	defer unlock()
	isPaused := l.failures >= maxLoginFailures && l.clock.Now().Sub(l.failedAt) < loginPause
	if isPaused && !isWrite {
		return nil, l.lastErr
	}
	hasCredentials := false
	onLogin := sync.OnceFunc(func() {
		hasCredentials = true
		l.failures = 0
		l.hasSucceeded.Store(true)
		unlock() // the next request doesn't wait for the server's answer
	})
	resp, err := do(req.WithContext(context.WithValue(req.Context(), onLoginKey{}, onLogin)))
	if err != nil && !hasCredentials {
		return nil, l.recordFailure(err)
	}
	return resp, err
}

// recordFailure returns the error that reads share. The caller holds the lock.
func (l *login) recordFailure(err error) error {
	if urlErr, ok := errors.AsType[*url.Error](err); ok {
		err = urlErr.Err // the other reads have other URLs
	}
	l.hasSucceeded.Store(false)
	l.failures++
	l.failedAt = l.clock.Now()
	l.lastErr = &connectionError{err: fmt.Errorf("log in to %s: %w", l.host, err)}
	return l.lastErr
}

// check gets the credentials for the discovery client, whose requests don't pass send. It does nothing while the
// login works, since a plugin that returns expired credentials would start each time.
func (l *login) check(ctx context.Context) error {
	if l.probe == nil || l.hasSucceeded.Load() {
		return nil
	}
	req := &http.Request{Header: http.Header{}}
	resp, err := l.send(req.WithContext(ctx), false, l.probe.RoundTrip)
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

type onLoginKey struct{}

// loginSignal tells login.send that a request has its credentials. client-go adds them before it calls our transports.
type loginSignal struct{ next http.RoundTripper }

// RoundTrip implements http.RoundTripper.
func (s loginSignal) RoundTrip(req *http.Request) (*http.Response, error) {
	if onLogin, ok := req.Context().Value(onLoginKey{}).(func()); ok {
		onLogin()
	}
	return s.next.RoundTrip(req)
}

// WrappedRoundTripper returns the transport below.
func (s loginSignal) WrappedRoundTripper() http.RoundTripper { return s.next }

// noServer answers each request without sending it.
type noServer struct{}

// RoundTrip implements http.RoundTripper.
func (noServer) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
}
