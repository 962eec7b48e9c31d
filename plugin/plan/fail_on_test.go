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

func TestAdviceForARemarkOnlyAddsItsException(t *testing.T) {
	remarks := Findings{{Type: "older-commit", Severity: SeverityCaution, Manifest: "web"}}
	failOn := []string{FailOnWarning, FailOnDrift, "older-commit"}

	err := CheckFindings(failOn, 0, nil, remarks)
	require.Error(t, err)
	_, advice, _ := strings.Cut(err.Error(), "add --fail-on=")
	assert.Equal(t, "-older-commit", advice)
	assert.NoError(t, CheckFindings(append(failOn, advice), 0, nil, remarks))
}

func TestFlagAcceptsOneTypeOfEffect(t *testing.T) {
	data := Finding{Type: "data", Severity: SeverityWarning, IsEffect: true}
	restart := Finding{Type: RestartEffect, Severity: SeverityWarning, IsEffect: true}
	failOn := []string{FailOnWarning, "-data"}

	accepted := Findings{data, restart}.Accept(failOn)
	assert.True(t, accepted[0].Accepted)
	assert.Equal(t, SeverityWarning, accepted[0].Severity)
	assert.Equal(t, SeverityInfo, accepted[0].Weight())
	assert.Equal(t, restart, accepted[1])

	require.NoError(t, CheckFindings(failOn, 0, nil, Findings{data}))
	assert.ErrorContains(t, CheckFindings(failOn, 0, nil, Findings{data, restart}), "add --fail-on=-restart")
}
