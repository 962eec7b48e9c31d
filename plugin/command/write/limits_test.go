package write

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
)

func TestFlagsChangeTheLimitsForPods(t *testing.T) {
	for line, want := range map[string]struct{ hasFaultLimit, demandsReadiness bool }{
		"":                  {true, false},
		"--timeout 15m":     {false, false},
		"--wait-timeout 1h": {false, false},
		"--run-timeout 1h":  {false, false},
		"--lock-timeout 1m": {true, false},
		"--wait":            {true, true},
		"--atomic":          {true, true},
	} {
		o := NewOptions("apply")
		cmd := &cobra.Command{}
		o.AddApplyFlags(cmd)
		require.NoError(t, cmd.ParseFlags(strings.Fields(line)))
		require.NoError(t, o.chooseLimits(&cli.Env{Getenv: func(string) string { return "" }}))
		assert.Equal(t, want.hasFaultLimit, o.Run.Apply.Limits.Fault > 0, line)
		assert.Equal(t, o.Run.Apply.Limits, o.Run.Undo.Apply.Limits, line)
		assert.Equal(t, want.demandsReadiness, o.Run.DemandsReadiness, line)
	}
}
