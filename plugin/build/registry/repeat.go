package registry

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"time"

	"oras.land/oras-go/v2/errdef"
)

// errStalled is the cause when a transfer is cancelled because no data arrives.
var errStalled = errors.New("the transfer stalled")

// repeat repeats a transfer until it succeeds, fails permanently or reaches the maximum
// number of attempts. The transport already repeats single requests. repeat handles
// connections that break during a response.
func (c *Client) repeat(ctx context.Context, try func(ctx context.Context) error) error {
	wait := c.options.Retry.MinWait
	for attempt := 1; ; attempt++ {
		err := try(ctx)
		if err == nil || attempt >= c.options.Retry.Attempts || !isTransient(err) || ctx.Err() != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return errors.Join(err, context.Cause(ctx))
		case <-time.After(wait):
		}
		wait = min(2*wait, c.options.Retry.MaxWait)
	}
}

// isTransient reports whether an error may disappear on the next attempt.
func isTransient(err error) bool {
	var network net.Error
	var disk *fs.PathError
	switch {
	case errors.As(err, &disk):
		return false
	case errors.Is(err, ErrCorrupt), isMismatch(err), errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, errStalled):
		return true
	}
	return errors.As(err, &network)
}

// stored ignores the error that content already exists, because another process may
// have stored it first.
func stored(err error) error {
	if errors.Is(err, errdef.ErrAlreadyExists) {
		return nil
	}
	return err
}

// watched is a transfer that is cancelled when no data arrives for the duration stall.
type watched struct {
	in     io.ReadCloser
	ctx    context.Context
	cancel context.CancelCauseFunc
	timer  *time.Timer
	stall  time.Duration
}

// watch starts a transfer and monitors it. The context of start ends when the transfer
// is closed.
func watch(ctx context.Context, stall time.Duration, start func(ctx context.Context) (io.ReadCloser, error)) (io.ReadCloser, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	in, err := start(ctx)
	if err != nil {
		cancel(nil)
		return nil, err
	}
	timer := time.AfterFunc(stall, func() { cancel(errStalled) })
	return &watched{in: in, ctx: ctx, cancel: cancel, timer: timer, stall: stall}, nil
}

// Read implements io.Reader. It returns errStalled if the transfer was cancelled for
// that reason.
func (w *watched) Read(p []byte) (int, error) {
	n, err := w.in.Read(p)
	if err == nil {
		w.timer.Reset(w.stall)
		return n, nil
	}
	if !errors.Is(err, io.EOF) && errors.Is(context.Cause(w.ctx), errStalled) {
		return n, fmt.Errorf("%w: no data for %s", errStalled, w.stall)
	}
	return n, err
}

// Close ends the transfer and its monitoring.
func (w *watched) Close() error {
	w.timer.Stop()
	err := w.in.Close()
	w.cancel(nil)
	return err
}
