package traffic

import (
	"context"
	"os"
	"time"

	"k8s.io/klog/v2"
)

// holdInterval is the time between two checks of a held request's file.
const holdInterval = 20 * time.Millisecond

// hold creates a file, and waits until a test deletes it. It reports whether the client is still waiting.
// Without a file, it returns at once.
func hold(ctx context.Context, file string) bool {
	if file == "" {
		return true
	}
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		klog.ErrorS(err, "A rule failed to create its file")
		return true
	}
	for range maxDelay / holdInterval {
		if _, err := os.Stat(file); err != nil {
			break
		}
		if !pause(ctx, holdInterval) {
			return false
		}
	}
	return true
}
