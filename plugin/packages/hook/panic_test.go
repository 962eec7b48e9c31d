//go:build linux || darwin

package hook

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report/hooklog"
)

func TestRecoveredPanicIsAMaskedFactOfTheRun(t *testing.T) {
	h := one(t, startup, `echo '{"level":"error","msg":"panic recover","panic":{"error":"bad token correct-horse"}}'`)
	result, err := runner(t).Run(t.Context(), Request{
		Hook:     h,
		Triggers: []Trigger{Stage(binding.OnStartup)},
		Secrets:  func(map[string]any) []any { return []any{"correct-horse"} },
	})
	require.NoError(t, err)
	assert.Equal(t, &hooklog.PanicError{Value: "bad token <hidden>"}, result.Panic)
}
