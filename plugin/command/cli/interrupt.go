package cli

import (
	"context"
	"io"
)

// PrintUntilCancelled calls print, but returns as soon as ctx is cancelled. Laying out a large plan
// takes seconds, and printers don't watch a context. print then can't write any more.
func PrintUntilCancelled(ctx context.Context, out io.Writer, print func(io.Writer) error) error {
	done := make(chan error, 1)
	go func() { done <- print(cancellableWriter{ctx, out}) }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

type cancellableWriter struct {
	ctx context.Context
	out io.Writer
}

func (w cancellableWriter) Write(data []byte) (int, error) {
	if err := w.ctx.Err(); err != nil {
		return 0, err
	}
	return w.out.Write(data)
}
