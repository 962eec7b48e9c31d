package registry

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"net"
	"time"

	"oras.land/oras-go/v2/errdef"
)

// retryTransfer repeats a transfer until it succeeds, fails permanently or reaches the maximum
// number of attempts. The transport already repeats single requests. repeat handles
// connections that break during a response.
func (c *Client) retryTransfer(ctx context.Context, try func(ctx context.Context) error) error {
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

// ignoreExists ignores the error that content already exists, because another process may
// have stored it first.
func ignoreExists(err error) error {
	if errors.Is(err, errdef.ErrAlreadyExists) {
		return nil
	}
	return err
}
