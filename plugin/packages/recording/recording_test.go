package recording

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

func TestStoreKeepsItsLimits(t *testing.T) {
	var s Store
	now := time.Unix(1000, 0)
	add := func(name, hook, failure string) {
		_, err := s.Add(name, report.RecordedRun{Hook: hook, Began: now, Result: report.RunResult{Error: failure}})
		require.NoError(t, err)
	}
	add("small", "a", "exit code 1")
	for i := range 40 {
		add("small", "a", "")
		add("large", strings.Repeat("h", i), strings.Repeat("x", 900<<10))
	}
	assert.LessOrEqual(t, s.size, maxStoreBytes)
	read := func(number int, at time.Time) []report.RecordedRun {
		runs, err := s.Runs("small", number, at)
		require.NoError(t, err)
		return runs
	}
	assert.Len(t, read(0, now), runsPerHook+1)
	assert.Len(t, read(1, now), 1, "the last failed run stays")
	assert.Empty(t, read(0, now.Add(25*time.Hour)))
	s.Forget("large")
	assert.Zero(t, s.size)
}

func TestStandInsKeepTheType(t *testing.T) {
	const masked = "<value not shown>"
	for _, test := range []struct{ secret, masked, want any }{
		{"hunter-2", masked, "stand-in"},
		{"aHVudGVy", masked, "c3RhbmQtaW4="},
		{"db://me:hunter@host", "db://me:<hidden>@host", "db://me:stand-in@host"},
		{int64(4711), masked, int64(1)},
		{true, masked, false},
		{map[string]any{"alice": "x"}, masked, map[string]any{}},
		{[]any{"x"}, masked, []any{}},
	} {
		s := &standIns{}
		got := s.replace(map[string]any{"a": test.secret, "b": "open"}, map[string]any{"a": test.masked, "b": "open"}, "values", true)
		assert.Equal(t, map[string]any{"a": test.want, "b": "open"}, got)
		assert.Equal(t, []string{"values.a"}, s.paths)
	}
}
