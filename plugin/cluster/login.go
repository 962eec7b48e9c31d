package cluster

import (
	"context"
	"fmt"
	"net/http"
	"sync"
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

// login gets the credentials of a credential plugin before a request needs them. client-go keeps credentials, but
// forgets a failure. So each request would start the plugin again, and each start may take seconds or open a browser.
type login struct {
	clock clock.PassiveClock
	// fetch starts the plugin, unless client-go has valid credentials. It is nil without a plugin.
	fetch func(context.Context) error

	mu       sync.Mutex
	failures int
	failedAt time.Time
	lastErr  error
}

func newLogin(cfg *rest.Config, now clock.PassiveClock) (*login, error) {
	l := &login{clock: now}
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
	transport := transportConfig.WrapTransport(noServer{})
	l.fetch = func(ctx context.Context) error {
		req := &http.Request{Header: http.Header{}}
		resp, err := transport.RoundTrip(req.WithContext(ctx))
		if err != nil {
			return fmt.Errorf("log in to %s: %w", cfg.Host, err)
		}
		return resp.Body.Close()
	}
	return l, nil
}

// check returns a *connectionError if there are no credentials. A write always tries to get them, so that a run can
// save its record and keep its lock as soon as the login returns.
func (l *login) check(ctx context.Context, isWrite bool) error {
	if l.fetch == nil {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	isPaused := l.failures >= maxLoginFailures && l.clock.Now().Sub(l.failedAt) < loginPause
	if isPaused && !isWrite {
		return l.lastErr
	}
	if err := l.fetch(ctx); err != nil {
		l.failures++
		l.failedAt = l.clock.Now()
		l.lastErr = &connectionError{err: err}
		return l.lastErr
	}
	l.failures = 0
	return nil
}

// noServer answers each request without sending it.
type noServer struct{}

// RoundTrip implements http.RoundTripper.
func (noServer) RoundTrip(*http.Request) (*http.Response, error) {
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
}
