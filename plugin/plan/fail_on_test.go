package plan

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestAdviceForDriftKeepsTheOtherChecks(t *testing.T) {
	drifted := []object.Ref{{Kind: "ConfigMap", Name: "settings"}}
	for failOn, want := range map[string]string{
		"drift":                          "none",
		"drift,-undone-rollback":         "none",
		"data,drift,added":               "data,added",
		"drift,warning,-undone-rollback": "warning,-undone-rollback",
	} {
		err := CheckFindings(strings.Split(failOn, ","), 0, drifted, nil)
		require.Error(t, err, failOn)
		_, advice, _ := strings.Cut(err.Error(), "use --fail-on ")
		assert.Equal(t, want, advice, failOn)
	}
}
