package cluster

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestForEachWaitsForAllStepsAndReturnsTheErrorOfTheFirstItem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		results := []error{nil, errors.New("slow"), errors.New("fast")}
		start := time.Now()
		err := ForEach(results, func(i int, result error) error {
			time.Sleep(time.Duration(3-i) * time.Second)
			return result
		})
		require.EqualError(t, err, "slow")
		require.Equal(t, 3*time.Second, time.Since(start))
	})
}

func TestMapBoundedKeepsItsLimitAndTheOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		doubled := MapBounded(2, []int{1, 2, 3, 4, 5}, func(n int) int {
			time.Sleep(time.Second)
			return 2 * n
		})
		require.Equal(t, []int{2, 4, 6, 8, 10}, doubled)
		require.Equal(t, 3*time.Second, time.Since(start))
	})
}

func TestRunUntilErrorStartsNoFurtherStep(t *testing.T) {
	for _, want := range []error{errors.New("refused"), context.Canceled} {
		ctx, cancel := context.WithCancel(t.Context())
		var started []string
		err := RunUntilError(ctx, 1, []string{"first", "second"}, func(_ int, name string) error {
			started = append(started, name)
			if errors.Is(want, context.Canceled) {
				cancel()
				return nil
			}
			return want
		})
		cancel()
		require.ErrorIs(t, err, want)
		require.Equal(t, []string{"first"}, started)
	}
}
