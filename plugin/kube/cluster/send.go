package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"strconv"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

const (
	// grace is how long a write in progress may continue after the context is
	// cancelled. Most writes take milliseconds, and the server stops its requests after
	// a minute.
	grace = 15 * time.Second
	// maxErrorText is the maximum length of an error text from a response that isn't a
	// Status, in bytes.
	maxErrorText = 2048
)

// errRequestTimeout is the cause when an attempt exceeds --request-timeout.
var errRequestTimeout = errors.New("no response within the request timeout")

// connectionError reports a request without a complete response.
type connectionError struct {
	// sent is set if the server may have received the request.
	sent bool
	err  error
}

func (e *connectionError) Error() string { return e.err.Error() }
func (e *connectionError) Unwrap() error { return e.err }

// send performs one attempt and reads the whole response. The error is an apierrors
// status, a *connectionError, or the context's cause.
func (c *Client) send(ctx context.Context, r *request) ([]byte, error) {
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	// A lock must be renewed in time, even while slow requests hold all slots.
	mayRenewLock := r.gk == kinds.Lease && r.verb != verbCreate && r.verb != verbDelete
	if c.limited && !mayRenewLock {
		if c.limiter.Acquire(ctx) != nil {
			return nil, context.Cause(ctx)
		}
		defer c.limiter.Release()
	}
	attempt, done := c.attemptContext(ctx, r)
	defer done()
	resp, err := c.open(attempt, r)
	if err != nil {
		return nil, preferContextCause(ctx, attempt, err)
	}
	defer drop(resp.Body)
	readBody := io.ReadAll
	if r.readBody != nil {
		readBody = r.readBody
	}
	body, err := readBody(resp.Body)
	if err != nil {
		return nil, preferContextCause(ctx, attempt, &connectionError{
			sent: true,
			err:  fmt.Errorf("read the response: %w", err),
		})
	}
	return body, nil
}

// open sends the request and returns the response with an unread body. An error status
// is returned as an error.
func (c *Client) open(ctx context.Context, r *request) (*http.Response, error) {
	if err := c.throttle.wait(ctx); err != nil {
		return nil, err
	}
	req, err := c.httpRequest(ctx, r)
	if err != nil {
		return nil, err
	}
	resp, err := c.login.send(req, r.writes(), c.http.Do)
	if loginErr, ok := errors.AsType[*connectionError](err); ok {
		return nil, loginErr
	}
	if proxy, ok := errors.AsType[*proxyError](err); ok {
		c.observe(ctx, r, &http.Response{StatusCode: proxy.code, Header: proxy.header})
		return nil, proxy
	}
	if err != nil {
		return nil, &connectionError{sent: !isDial(err), err: err}
	}
	c.observe(ctx, r, resp)
	if resp.StatusCode >= 200 && resp.StatusCode < 300 {
		return resp, nil
	}
	defer drop(resp.Body)
	return nil, statusError(r, resp)
}

// drop closes the body of a response. It ignores errors, because nothing more is read.
func drop(body io.Closer) { _ = body.Close() }

// observe evaluates the header of a response for the outage, the throttle, the limiter
// and the warnings.
func (c *Client) observe(ctx context.Context, r *request, resp *http.Response) {
	if resp.StatusCode < http.StatusInternalServerError && resp.StatusCode != http.StatusTooManyRequests {
		c.outage.recordSuccess()
	}
	c.throttle.observe(resp.Header)
	if resp.StatusCode == http.StatusTooManyRequests || resp.Header.Get("Retry-After") != "" {
		c.limiter.ReportThrottling()
	}
	c.warnings.header(ctx, resp.Header, r.scrub)
}

// attemptContext applies the request timeout to one attempt. If the context is
// cancelled, a write in progress may continue for the grace period. After Ctrl-C, the
// caller then still learns its outcome. If the context's deadline passes, the write is
// stopped immediately.
func (c *Client) attemptContext(ctx context.Context, r *request) (context.Context, func()) {
	attempt := ctx
	cancel := context.CancelFunc(func() {})
	if r.writes() {
		attempt, cancel = outlive(ctx)
	}
	if c.timeout == 0 {
		return attempt, cancel
	}
	bounded, stop := context.WithTimeoutCause(attempt, c.timeout, errRequestTimeout)
	return bounded, func() { stop(); cancel() }
}

// outlive returns a context that ends a grace period after the cancellation of ctx.
func outlive(ctx context.Context) (context.Context, context.CancelFunc) {
	child, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	unhook := context.AfterFunc(ctx, func() {
		causeErr := context.Cause(ctx)
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			cancel(causeErr)
			return
		}
		time.AfterFunc(grace, func() { cancel(causeErr) })
	})
	return child, func() { unhook(); cancel(nil) }
}

// preferContextCause replaces the transport's error with the context's cause if a context ended the
// attempt.
func preferContextCause(ctx, attempt context.Context, err error) error {
	var conn *connectionError
	if attempt.Err() == nil || !errors.As(err, &conn) {
		return err
	}
	if ctx.Err() != nil {
		return &connectionError{sent: conn.sent, err: context.Cause(ctx)}
	}
	return &connectionError{sent: conn.sent, err: context.Cause(attempt)}
}

// statusError converts an error response to a status. A Status from the server keeps
// its reason. Other responses get the same text as in
// client-go. The Retry-After header takes precedence over the delay in the body.
func statusError(r *request, resp *http.Response) error {
	body, _ := io.ReadAll(io.LimitReader(resp.Body, 1<<20))
	wait, _ := strconv.Atoi(resp.Header.Get("Retry-After"))
	status, err := decodeStatus(body)
	if err != nil || status.Kind != "Status" || status.Status != metav1.StatusFailure {
		text := errorText(resp.Header.Get("Content-Type"), body)
		// The type Error names the object, so the status doesn't have to.
		status = apierrors.NewGenericServerResponse(resp.StatusCode, r.verb.method(), schema.GroupResource{}, "", text, wait, true).ErrStatus
	}
	if status.Code == 0 {
		status.Code = int32(resp.StatusCode)
	}
	if wait > 0 {
		if status.Details == nil {
			status.Details = &metav1.StatusDetails{}
		}
		status.Details.RetryAfterSeconds = int32(wait)
	}
	return apierrors.FromObject(&status)
}

// decodeStatus reads JSON or protobuf, since the server answers in the format that the request prefers.
func decodeStatus(body []byte) (status metav1.Status, err error) {
	if !isProtobuf(body) {
		err = json.Unmarshal(body, &status)
		return status, err
	}
	var envelope runtime.Unknown
	if err := envelope.Unmarshal(body[len(protobufMark):]); err != nil {
		return status, err
	}
	status.Kind = envelope.Kind
	err = status.Unmarshal(envelope.Raw)
	return status, err
}

// errorText returns the text of a response that isn't a Status. It only returns text
// types, because other types could contain an object.
func errorText(contentType string, body []byte) string {
	media, _, _ := mime.ParseMediaType(contentType)
	if contentType != "" && !strings.HasPrefix(media, "text/") {
		return "unknown"
	}
	return strings.TrimSpace(string(body[:min(len(body), maxErrorText)]))
}
