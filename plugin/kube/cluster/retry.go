package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"syscall"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilnet "k8s.io/apimachinery/pkg/util/net"
)

const (
	defaultRetryFor = 30 * time.Second
	// throttledFactor multiplies the time limit if the server throttles the request.
	throttledFactor = 4
	// These are the first and the longest pause if the server names no delay. Each
	// pause is twice as long as the one before.
	firstPause = 100 * time.Millisecond
	maxPause   = 5 * time.Second
)

// retryable decides whether a request may be sent again after an error. delay is the
// pause that the server requested, or 0. Writes may be repeated too, because lost_write.go
// can check their outcome afterwards. The exception is verbPatchOnce: it is only
// repeated if the server can't have performed it.
func retryable(err error, v verb) (delay time.Duration, again bool) {
	var conn *connectionError
	if errors.As(err, &conn) {
		return 0, isTemporary(conn.err) && (v != verbPatchOnce || !conn.sent)
	}
	seconds, _ := apierrors.SuggestsClientDelay(err)
	delay = time.Duration(seconds) * time.Second
	switch {
	case apierrors.IsTooManyRequests(err), apierrors.IsServerTimeout(err):
		return delay, true // the server refused the request before it changed anything
	case v == verbPatchOnce, isWebhookFailure(err):
		return 0, false
	}
	switch code(err) {
	case http.StatusServiceUnavailable:
		return delay, !isAggregatorRefusal(err)
	case http.StatusBadGateway, http.StatusGatewayTimeout:
		return delay, true
	case http.StatusInternalServerError:
		// A read is always safe to repeat. A write is only repeated if the cause is
		// known. The discovery client doesn't return the server's text, so its requests
		// are repeated as well.
		return delay, delay > 0 || isTemporaryEtcdError(err) || v == verbDiscover || v == verbGet || v == verbList
	}
	// The discovery client returns network errors that aren't wrapped in a
	// connectionError.
	return delay, code(err) == 0 && isTemporary(err)
}

// unexplainedReads is the number of attempts for a read that fails with status 500 and
// no known cause. A single failure should not stop a run, but waiting longer doesn't
// help against a permanent one.
const unexplainedReads = 3

// isUnexplained reports whether the error is a 500 without a known cause and without a
// delay.
func isUnexplained(err error) bool {
	seconds, _ := apierrors.SuggestsClientDelay(err)
	return code(err) == http.StatusInternalServerError && seconds == 0 && !isTemporaryEtcdError(err)
}

// mayHaveSucceeded reports whether the server may have performed a write although it failed.
// This is the case if the response was lost, or if it is from a proxy that didn't see
// the result.
func mayHaveSucceeded(err error) bool {
	var conn *connectionError
	if errors.As(err, &conn) {
		return conn.sent
	}
	switch code(err) {
	case http.StatusBadGateway, http.StatusGatewayTimeout:
		return true
	case http.StatusInternalServerError:
		return isTemporaryEtcdError(err) && !isWebhookFailure(err)
	}
	return false
}

// code returns the HTTP status of an API error, or 0 for other errors.
func code(err error) int32 {
	var status apierrors.APIStatus
	if errors.As(err, &status) {
		return status.Status().Code
	}
	return 0
}

// isTemporaryEtcdError reports whether the error text describes a temporary failure of etcd.
func isTemporaryEtcdError(err error) bool {
	text := err.Error()
	for _, hiccup := range []string{
		"etcdserver: leader changed",
		"etcdserver: no leader",
		"etcdserver: request timed out",
		"etcdserver: too many requests",
		"etcdserver: server stopped",
		"rpc error: code = Unavailable",
	} {
		if strings.Contains(text, hiccup) {
			return true
		}
	}
	return false
}

// isWebhookFailure reports whether a webhook has failed. It may work again when its Pods
// are ready, and the same run may start these Pods. Only the caller knows how long to
// wait for them.
func isWebhookFailure(err error) bool {
	text := err.Error()
	return strings.Contains(text, "failed calling webhook") || strings.Contains(text, "conversion webhook")
}

// isAggregatorRefusal recognises the plain text response for an APIService whose
// backend is unavailable.
func isAggregatorRefusal(err error) bool {
	var status apierrors.APIStatus
	if !errors.As(err, &status) || code(err) != http.StatusServiceUnavailable {
		return false
	}
	return unexpectedText(status.Status()) == "service unavailable"
}

// isNotServed distinguishes the 404 for an unknown path from the 404 for a missing
// object. Only the second one names the object.
func isNotServed(err error) bool {
	var status apierrors.APIStatus
	if !errors.As(err, &status) || code(err) != http.StatusNotFound {
		return false
	}
	details := status.Status().Details
	return details == nil || details.Name == ""
}

// unexpectedText returns the body of a response that isn't a Status.
func unexpectedText(s metav1.Status) string {
	if s.Details == nil {
		return ""
	}
	for _, cause := range s.Details.Causes {
		if cause.Type == metav1.CauseTypeUnexpectedServerResponse {
			return strings.TrimSpace(cause.Message)
		}
	}
	return ""
}

// isConnection reports whether the request failed without a response.
func isConnection(err error) bool {
	var conn *connectionError
	var network net.Error
	return errors.As(err, &conn) || errors.As(err, &network) || isTemporary(err)
}

// isDial reports whether the connection couldn't be opened, so that nothing was sent.
func isDial(err error) bool {
	var op *net.OpError
	if errors.As(err, &op) && op.Op == "dial" {
		return true
	}
	var dns *net.DNSError
	return errors.As(err, &dns)
}

// isTemporary reports whether a network failure may be temporary: a refused, reset or
// interrupted connection. An invalid certificate, an unknown host name and a failing
// credential plugin are permanent.
func isTemporary(err error) bool {
	hasContextEnded := errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
	if hasContextEnded || errors.Is(err, errRequestTimeout) {
		return false
	}
	var dns *net.DNSError
	if errors.As(err, &dns) {
		return dns.IsTemporary || dns.IsTimeout
	}
	for _, errno := range []syscall.Errno{
		syscall.ECONNREFUSED, syscall.ECONNRESET, syscall.ECONNABORTED, syscall.EPIPE,
		syscall.EHOSTUNREACH, syscall.ENETUNREACH, syscall.ETIMEDOUT,
		10061, 10054, 10053, 10058, 10065, 10051, 10060, 64, // the same on Windows, and ERROR_NETNAME_DELETED
	} {
		if errors.Is(err, errno) {
			return true
		}
	}
	return isCut(err) || utilnet.IsTimeout(err)
}

// isCut recognises the different errors for a connection that ended too early.
func isCut(err error) bool {
	if utilnet.IsProbableEOF(err) {
		return true
	}
	text := err.Error()
	for _, cut := range []string{
		"EOF", "server closed idle connection", "stream error: stream ID",
		"http2: server sent GOAWAY", "http2: client conn", "http2: Transport", "http2: no cached connection",
	} {
		if strings.Contains(text, cut) {
			return true
		}
	}
	return false
}

// retry repeats a step until it succeeds, fails permanently or reaches the time limit.
func (c *Client) retry(ctx context.Context, v verb, step func(context.Context) error) error {
	t := c.newTries(v)
	for {
		err := step(ctx)
		if err == nil {
			return nil // the result may be cached, so it says nothing about the server
		}
		if err := t.pause(ctx, err); err != nil {
			return err
		}
	}
}

// attempts counts the attempts of one request.
type attempts struct {
	c       *Client
	verb    verb
	count   int
	started time.Time
	renewed bool // whether the request was repeated after a 401
	// clean removes secrets from an error.
	clean func(error) error
}

func (c *Client) newTries(v verb) *attempts {
	return &attempts{c: c, verb: v, started: c.clock.Now(), clean: func(err error) error { return err }}
}

// pause waits before the next attempt. If there is no further attempt, it returns the
// error for the caller.
func (t *attempts) pause(ctx context.Context, err error) error {
	t.count++
	if ctx.Err() != nil {
		return interruptionError(ctx, t.clean(err))
	}
	if t.renewCredentials(err) {
		return nil
	}
	if apierrors.IsUnauthorized(err) {
		return fmt.Errorf("%w (the credentials have expired or aren't valid: log in again)", t.clean(err))
	}
	// retryable reads the server's text, and clean may remove parts of it.
	asked, again := retryable(err, t.verb)
	if !again || (t.count >= unexplainedReads && isUnexplained(err)) {
		return t.clean(err)
	}
	wait := t.length(asked)
	left := t.timeLeft(err)
	err = t.clean(err)
	if wait > left {
		return t.giveUp(err, asked)
	}
	notifyRetryObserver(ctx, err)
	select {
	case <-t.c.clock.After(wait):
		return nil
	case <-ctx.Done():
		return interruptionError(ctx, err)
	}
}

// renewCredentials allows one repetition after a 401, because a credential plugin
// replaces an expired token when it sees that status, and so does freshToken.
func (t *attempts) renewCredentials(err error) bool {
	if t.renewed || !apierrors.IsUnauthorized(err) {
		return false
	}
	t.renewed = true
	return true
}

// length returns the pause before the next attempt. If the server requested a delay,
// the pause is slightly longer. Otherwise it doubles with each attempt. Both vary
// randomly, so that requests that failed together aren't repeated together.
func (t *attempts) length(asked time.Duration) time.Duration {
	if asked > 0 {
		return asked + time.Duration(t.c.jitter()*float64(asked)/4)
	}
	pause := min(firstPause<<min(t.count-1, 10), maxPause)
	return pause/2 + time.Duration(t.c.jitter()*float64(pause)/2)
}

// timeLeft returns how much time remains for repeating the request.
func (t *attempts) timeLeft(err error) time.Duration {
	now := t.c.clock.Now()
	bound := t.c.retryFor
	if apierrors.IsTooManyRequests(err) {
		bound *= throttledFactor
	}
	since, met := t.c.outage.recordFailure(now, t.c.retryFor)
	if !met && isDial(err) {
		// The server has never answered, so its address is probably wrong.
		return 0
	}
	if t.started.Before(since) {
		since = t.started
	}
	return bound - now.Sub(since)
}

// giveUp returns the final error with the reason why there is no further attempt.
func (t *attempts) giveUp(err error, asked time.Duration) error {
	if asked > t.c.retryFor {
		return fmt.Errorf("%w (the server asked to wait %s)", err, asked)
	}
	if t.count == 1 {
		return err
	}
	return fmt.Errorf("%w (gave up after %d attempts in %s)",
		err, t.count, t.c.clock.Now().Sub(t.started).Round(time.Second))
}

// interruptionError returns an error that contains the context's cause and the last failure.
func interruptionError(ctx context.Context, err error) error {
	causeErr := context.Cause(ctx)
	if errors.Is(err, causeErr) {
		return err
	}
	return fmt.Errorf("%w (last error: %w)", causeErr, err)
}
