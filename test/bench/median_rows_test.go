package main

import (
	"context"
	"io"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestBudgetsOfTimeUseTheMedian(t *testing.T) {
	tests := map[string]struct {
		seconds  [longRounds]float64
		requests [longRounds]int
		shown    float64
		exceeded string
	}{
		"one slow run":           {seconds: [...]float64{9, 1, 2}, shown: 2},
		"two slow runs":          {seconds: [...]float64{9, 1, 8}, shown: 8, exceeded: "≤ 3 s"},
		"a count in one run":     {seconds: [...]float64{1, 2, 3}, requests: [...]int{11, 0, 0}, shown: 1, exceeded: "≤ 10 requests"},
		"runs within the budget": {seconds: [...]float64{3, 2, 1}, shown: 2},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			all := newTable(io.Discard)
			require.NoError(t, all.addMedians(func(one *table, round int) error {
				r := newRow("work", measured(tt.seconds[round], 1, tt.requests[round], 0))
				r.seconds(3)
				r.requests(10)
				one.add(r)
				return nil
			}))
			require.Len(t, all.rows, 1)
			assert.InDelta(t, tt.shown, all.rows[0].ours().seconds, 0)
			if tt.exceeded == "" {
				require.NoError(t, all.verdict(false))
			} else {
				require.ErrorContains(t, all.verdict(false), tt.exceeded)
			}
		})
	}
}

func TestScenarioRunsOnce(t *testing.T) {
	tests := map[string]struct {
		budget func(r *row)
		err    error
	}{
		"without a budget of time": {budget: (*row).noWrites},
		"if it fails":              {budget: func(r *row) { r.seconds(3) }, err: context.Canceled},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			all := newTable(io.Discard)
			rounds := 0
			err := all.addMedians(func(one *table, _ int) error {
				rounds++
				r := newRow("work", measured(1, 1, 1, 0))
				tt.budget(r)
				one.add(r)
				return tt.err
			})
			require.ErrorIs(t, err, tt.err)
			assert.Equal(t, 1, rounds)
			assert.Len(t, all.rows, 1)
		})
	}
}
