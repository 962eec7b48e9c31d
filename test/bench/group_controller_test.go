package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// An idle controller only sends certain requests.
func TestIdleControllerRequests(t *testing.T) {
	tests := map[string]struct {
		text         string
		idle, writes bool
	}{
		"a watch":                {`{"verb":"watch","resource":"deployments","group":"apps"}`, true, false},
		"a list":                 {`{"verb":"list","resource":"configmaps"}`, true, false},
		"a renewal":              {`{"verb":"update","resource":"leases"}`, true, true},
		"a read of a lease":      {`{"verb":"get","resource":"leases"}`, true, false},
		"a read of an object":    {`{"verb":"get","resource":"configmaps"}`, false, false},
		"a status":               {`{"verb":"update","resource":"applications/status"}`, false, true},
		"an apply":               {`{"verb":"patch","resource":"configmaps"}`, false, true},
		"an apply as a dry run":  {`{"verb":"patch","resource":"configmaps","dryRun":true}`, false, false},
		"the server's version":   {`{"verb":"get","route":"/version"}`, true, false},
		"the served groups":      {`{"verb":"get","route":"/apis"}`, true, false},
		"the kinds of one group": {`{"verb":"get","route":"/apis/apps/v1"}`, false, false},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			var r request
			require.NoError(t, json.Unmarshal([]byte(tt.text), &r))
			assert.Equal(t, tt.idle, r.idle())
			assert.Equal(t, tt.writes, r.writes())
		})
	}
	assert.Equal(t, "get /version", request{Verb: "get", Route: "/version"}.String())
}

func TestTallyCountsEqualWords(t *testing.T) {
	assert.Equal(t, "1 Failed, 2 Ready", tally([]string{"Ready", "Failed", "Ready"}))
	assert.Equal(t, "none", orNone(tally(nil)))
}

func TestValueOfFindsNamedLine(t *testing.T) {
	text := "# HELP go_goroutines Number\ngo_goroutines 42\ngo_goroutines_other 7\nVmRSS:\t   2048 kB\n"
	for name, want := range map[string]float64{"go_goroutines": 42, "VmRSS:": 2048} {
		got, err := valueOf(strings.NewReader(text), name)
		require.NoError(t, err)
		assert.InDelta(t, want, got, 0)
	}
	_, err := valueOf(strings.NewReader(text), "process_cpu")
	require.ErrorContains(t, err, "process_cpu")
}

func TestRestartBudgetRefusesGrowthPerApplication(t *testing.T) {
	for bytes, kept := range map[int64]bool{500_000 + 999*10_200: true, 500_000 + 999*11_500: false} {
		all := []restart{{applications: 1, bytes: 500_000}, {applications: 100, bytes: 500_000 + 99*10_000}, {applications: 1000, bytes: bytes}}
		err := (&table{rows: []*row{newRestartRow(all, 0)}}).verdict(true)
		assert.Equal(t, kept, err == nil, err)
	}
}
