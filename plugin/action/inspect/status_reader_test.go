package inspect

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestWhenAWatchSearchesForWarningsAgain(t *testing.T) {
	now := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	later := now.Add(time.Second)
	for name, test := range map[string]struct {
		last              warningsCache
		isAllReady, isDue bool
	}{
		"the first status":             {isDue: true},
		"the last search is old":       {last: warningsCache{expires: now, wasAllReady: true}, isAllReady: true, isDue: true},
		"the last object gets ready":   {last: warningsCache{expires: later}, isAllReady: true, isDue: true},
		"all objects stay ready":       {last: warningsCache{expires: later, wasAllReady: true}, isAllReady: true},
		"an object is no longer ready": {last: warningsCache{expires: later, wasAllReady: true}},
		"an object still isn't ready":  {last: warningsCache{expires: later}},
	} {
		assert.Equal(t, test.isDue, test.last.isDue(now, test.isAllReady), name)
	}
}
