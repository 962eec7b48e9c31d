package apply

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestASilentWatchDoesNotFailAReadyObject(t *testing.T) {
	tests := map[string]struct {
		policy Policy
		within time.Duration
	}{
		"the watch is reopened":          {Policy{}, 11 * time.Second},
		"before the limit of the object": {Policy{WaitTimeout: 8 * time.Second}, 8 * time.Second},
		"before the limit of the run":    {Policy{Timeout: 8 * time.Second}, 8 * time.Second},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t)
				h.exec.Policy.Timeout, h.exec.Policy.WaitTimeout = test.policy.Timeout, test.policy.WaitTimeout
				time.AfterFunc(time.Second, h.cluster.silenceWatches)
				time.AfterFunc(5*time.Second, func() { h.cluster.change("Job x/j", complete) })
				r := h.run(creates(t, aJob)...)
				assert.True(t, of(r, "j").Ready, of(r, "j").Reason)
				assert.False(t, r.TimedOut)
				assert.Less(t, r.Elapsed, test.within)
			})
		})
	}
}
