package apart

import (
	"fmt"
	"time"
)

// MemoryError reports a rendering that needed more memory than its limit.
type MemoryError struct{ Limit int64 }

// Error names the limit.
func (e *MemoryError) Error() string {
	return fmt.Sprintf("the templates need more memory than the limit of %s (--render-memory of the controller)",
		formatBytes(e.Limit))
}

// TimeError reports a rendering that took longer than its limit.
type TimeError struct{ Limit time.Duration }

// Error names the limit.
func (e *TimeError) Error() string {
	return fmt.Sprintf("the templates were not rendered within the limit of %s (--render-timeout of the controller): check them for endless loops", e.Limit)
}

// ResultError reports a rendering whose result is larger than its limit.
type ResultError struct{ Limit int64 }

// Error names the limit and the flag that sets it.
func (e *ResultError) Error() string {
	return fmt.Sprintf("the rendered objects are larger than %s, a limit derived from --render-memory of the controller",
		formatBytes(e.Limit))
}

// formatBytes formats a number of bytes for messages.
func formatBytes(bytes int64) string {
	if bytes%(1<<20) == 0 {
		return fmt.Sprintf("%d MiB", bytes>>20)
	}
	return fmt.Sprintf("%d bytes", bytes)
}
