package registry

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"
)

// errStalled is the cause when a transfer is cancelled because no data arrives.
var errStalled = errors.New("the transfer stalled")

// stallGuard is a transport that cancels a response when no data arrives for the duration limit.
type stallGuard struct {
	base  http.RoundTripper
	limit time.Duration
	// fromStart also limits the wait for the first byte, over all attempts of base.
	fromStart bool
}

// RoundTrip implements http.RoundTripper.
func (g stallGuard) RoundTrip(r *http.Request) (*http.Response, error) {
	w := &watchedBody{limit: g.limit}
	w.ctx, w.cancel = context.WithCancelCause(r.Context())
	w.timer = time.AfterFunc(g.limit, func() { w.cancel(errStalled) })
	if !g.fromStart {
		w.timer.Stop()
	}
	response, err := g.base.RoundTrip(r.WithContext(w.ctx))
	if err != nil {
		defer w.stop()
		return nil, w.explain(err)
	}
	w.timer.Reset(g.limit)
	w.body = response.Body
	response.Body = w
	return response, nil
}

// watchedBody restarts the timer of a stallGuard whenever data arrives.
type watchedBody struct {
	body   io.ReadCloser
	ctx    context.Context
	cancel context.CancelCauseFunc
	timer  *time.Timer
	limit  time.Duration
}

// Read implements io.Reader.
func (w *watchedBody) Read(p []byte) (int, error) {
	n, err := w.body.Read(p)
	if err == nil {
		w.timer.Reset(w.limit)
		return n, nil
	}
	return n, w.explain(err)
}

// Close implements io.Closer.
func (w *watchedBody) Close() error {
	defer w.stop()
	return w.body.Close()
}

func (w *watchedBody) stop() {
	w.timer.Stop()
	w.cancel(nil)
}

// explain replaces an error that the timer has caused with errStalled.
func (w *watchedBody) explain(err error) error {
	if !errors.Is(err, io.EOF) && errors.Is(context.Cause(w.ctx), errStalled) {
		return fmt.Errorf("%w: no data for %s", errStalled, w.limit)
	}
	return err
}
