package apply

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// If the server is unreachable, an interrupted run ends in less than a minute and reports every
// outcome.
func TestSaveTimesOut(t *testing.T) {
	for name, c := range map[string]struct {
		interruptAfter time.Duration // 0: before the first object
		want           time.Duration
		counts         Counts
		verdict        RunVerdict
		message        string
	}{
		"after an interrupt": {
			want: interruptedSaveTimeout, counts: Counts{Left: 2}, verdict: VerdictInterrupted,
			message: "save the record of manifest m: the server did not accept the write within 10s",
		},
		"interrupted during the save": {
			interruptAfter: 20 * time.Second, want: 20*time.Second + interruptedSaveTimeout, counts: Counts{Created: 2}, verdict: VerdictFailed,
			message: "save the record of manifest m: the server did not accept the write within 10s",
		},
		"interrupted shortly before the timeout": {
			interruptAfter: saveTimeout - time.Second, want: saveTimeout, counts: Counts{Created: 2}, verdict: VerdictFailed,
			message: "save the record of manifest m: the server did not accept the write within 3m0s",
		},
		"without an interrupt": {
			interruptAfter: time.Hour, want: saveTimeout, counts: Counts{Created: 2}, verdict: VerdictFailed,
			message: "save the record of manifest m: the server did not accept the write within 3m0s",
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h := newHarness(t)
				h.session.hangs = true
				ctx, cancel := context.WithCancel(t.Context())
				defer cancel()
				if c.interruptAfter == 0 {
					cancel()
				}
				defer time.AfterFunc(c.interruptAfter, cancel).Stop()
				begun := time.Now()
				r, err := h.try(ctx, creates(t, twoConfigMaps)...)
				require.EqualError(t, err, c.message)
				var unsaved *UnsavedError
				require.ErrorAs(t, err, &unsaved)
				assert.Equal(t, []string{"m"}, r.Unsaved)
				assert.Equal(t, c.want, time.Since(begun))
				assert.Equal(t, c.counts, r.Counts)
				last := h.events[len(h.events)-1]
				assert.Equal(t, c.verdict, last.Verdict)
				assert.Equal(t, c.message, last.Reason)
			})
		})
	}
}

// If the write-ahead fails, the run writes nothing and has nothing to save.
func TestFailedWriteAheadLeavesNothingUnsaved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t)
		h.session.failing = errors.New("no space left")
		r, err := h.try(t.Context(), creates(t, twoConfigMaps)...)
		require.Error(t, err)
		assert.Empty(t, r.Unsaved)
		assert.Equal(t, Counts{Left: 2}, r.Counts)
		assert.Empty(t, h.cluster.calls)
	})
}
