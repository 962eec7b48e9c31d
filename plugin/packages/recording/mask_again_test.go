package recording

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

func TestLaterSecretsBecomeStandIns(t *testing.T) {
	const stored = `{
		"input": {
			"bindingContext": [{"binding": "maps", "snapshots": {"maps": [{"filterResult": "c=SECRET"}]}}],
			"settings": {"mode": "fast"},
			"values": {"internal": {"cookie": "SECRET"}}
		},
		"result": {
			"error": "SECRET", "panic": "SECRET", "stdout": ["SECRET"], "stderr": ["SECRET"],
			"values": ["internal.cookie: (unset) → \"SECRET\""], "operations": [{"mergePatch": {"a": "SECRET"}}]
		}
	}`
	var run report.RecordedRun
	require.NoError(t, json.Unmarshal([]byte(strings.ReplaceAll(stored, "SECRET", "open-sesame")), &run))

	masked := MaskAgain(run, mask.New(nil).WithSecrets(mask.NewSecrets("open-sesame")))
	assert.NotContains(t, report.ValueText(masked), "sesame")
	assert.Equal(t, []string{"snapshots.maps[].filterResult", "values.internal.cookie"}, masked.Input.StandIns)
	assert.Equal(t, "fast", masked.Input.Settings["mode"])
}
