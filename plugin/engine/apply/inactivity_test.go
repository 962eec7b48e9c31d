package apply

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
)

// The live tests of package release cover the limits from end to end.

func TestIdleFailureReportsUnreadableEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHarness(t)
		h.cluster.refuse = func(call string) error {
			if strings.HasPrefix(call, "list Event") {
				return errors.New("access denied")
			}
			return nil
		}
		objects := creates(t, aJob)
		objects[0].Strategy.Idle = time.Minute
		assert.Equal(t, "no activity for 1m0s: not complete: 0 active, 0 succeeded, 0 failed; its events can't be read: access denied",
			of(h.run(objects...), "j").Reason)
	})
}
