package queue

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestFewTasksStartAtOnceAndStuckOnesMakeRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		set, finish := New(Options{}), make(chan struct{})
		var started atomic.Int32
		for i := range 100 {
			set.Add(fmt.Sprint("demo.shop-", i), Task{Name: "Run", Do: func(ctx context.Context, _ any) error {
				started.Add(1)
				select {
				case <-finish:
				case <-ctx.Done():
				}
				return nil
			}})
		}
		count := func() int { synctest.Wait(); return int(started.Load()) }
		assert.Equal(t, maxYoungTasks, count())
		finish <- struct{}{}
		assert.Equal(t, maxYoungTasks+1, count())
		time.Sleep(maxSlotTime)
		assert.Equal(t, 2*maxYoungTasks+1, count())
		require.NoError(t, set.Close(t.Context(), nil), "waiting tasks end too")
	})
}
