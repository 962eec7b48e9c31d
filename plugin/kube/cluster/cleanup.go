package cluster

import (
	"context"
	"time"
)

const (
	// unlockTimeout limits the time to release the locks, and interruptedUnlockTimeout does so
	// after an interrupt. Locks also expire soon.
	unlockTimeout            = time.Minute
	interruptedUnlockTimeout = 3 * time.Second
)

// NewCleanupContext returns a context for the last requests of a run, even if ctx was cancelled.
func NewCleanupContext(ctx context.Context) (context.Context, context.CancelFunc) {
	limit := unlockTimeout
	if ctx.Err() != nil {
		limit = interruptedUnlockTimeout
	}
	return context.WithTimeout(context.WithoutCancel(ctx), limit)
}
