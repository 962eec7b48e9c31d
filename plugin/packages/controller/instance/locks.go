package instance

import (
	"context"
)

// lock waits until the caller may change settings or values.
func (i *Instance) lock(ctx context.Context) (unlock func(), err error) {
	select {
	case i.effects <- struct{}{}:
		return func() { <-i.effects }, nil
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
}
