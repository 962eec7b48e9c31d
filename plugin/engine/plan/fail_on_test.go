package plan

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
)

func parseFailOn(t *testing.T, text string) failon.List {
	t.Helper()
	list, err := failon.Parse(text, failon.ListWords())
	require.NoError(t, err)
	return list
}

func newEffect(effectType string, severity Severity, message string) Finding {
	return Finding{Type: effectType, Severity: severity, Message: message, IsEffect: true}
}

func TestFlagAcceptsOneTypeOfEffect(t *testing.T) {
	data := newEffect("data", SeverityWarning, "lost")
	restart := newEffect(failon.RestartEffect, SeverityWarning, "stops")

	accepted := Findings{data, restart}.Accept(parseFailOn(t, "warning,-data"))

	assert.True(t, accepted[0].Accepted)
	assert.Equal(t, SeverityWarning, accepted[0].Severity)
	assert.Equal(t, SeverityInfo, accepted[0].Weight())
	assert.Equal(t, restart, accepted[1])
}

func TestFailOnKnowsTheTypesOfRemarks(t *testing.T) {
	assert.ElementsMatch(t, failon.ListNames(failon.ClassWarning, failon.ClassNote), []string{
		failon.TypeActiveFlux, failon.TypeActiveArgo, failon.TypeUndoneRollback, failon.TypeDroppedOverride, failon.TypeHelmValues, failon.TypeInstallHook, failon.TypeLostObject, failon.TypeHelmFailure, failon.TypeUnfinishedJob,
		failon.TypeGeneratedValue, failon.TypeOlderCommit, failon.HiddenTag,
	})
}
