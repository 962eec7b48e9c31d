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

func TestPanicOfASettingsCheckIsNoApproval(t *testing.T) {
	h := one(t, startup, `echo '{"level":"error","msg":"panic recover","panic":{"error":"bad key correct-horse"}}'`)
	check := Check{File: h.File, Path: h.Path}
	settings := map[string]any{"licence": "correct-horse"}
	r := runner(t)
	validation, err := r.CheckSettings(t.Context(), check, settings)
	require.NoError(t, err)
	assert.True(t, validation.Valid)
	require.Len(t, validation.Warnings, 1)
	assert.Contains(t, validation.Warnings[0], "bad key <hidden>")

	r.FailsOnPanic = true
	_, err = r.CheckSettings(t.Context(), check, settings)
	assert.ErrorContains(t, err, "bad key <hidden>")
}
