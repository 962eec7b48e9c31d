package cluster

import (
	"context"
	"io"
	"time"
)

// openStream sends a request whose answer may never end, and returns the unread body.
func (c *Client) openStream(ctx context.Context, r *request) (body io.ReadCloser, err error) {
	err = c.retry(ctx, r.verb, func(ctx context.Context) error {
		body, err = c.tryStream(ctx, r)
		return err
	})
	if err != nil {
		return nil, r.fail(c.final(ctx, r, err, false))
	}
	return body, nil
}

// tryStream waits for the response header, at most for the request timeout.
func (c *Client) tryStream(ctx context.Context, r *request) (io.ReadCloser, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	if c.timeout > 0 {
		timer := time.AfterFunc(c.timeout, func() { cancel(errRequestTimeout) })
		defer timer.Stop()
	}
	resp, err := c.open(ctx, r) //nolint:bodyclose // the caller closes the stream
	if err != nil {
		err = preferContextCause(ctx, ctx, err)
		cancel(nil)
		return nil, err
	}
	return streamBody{resp.Body, cancel}, nil
}

type streamBody struct {
	io.ReadCloser
	cancel context.CancelCauseFunc
}

// Close ends the request.
func (s streamBody) Close() error {
	s.cancel(nil)
	return s.ReadCloser.Close()
}
