package readiness

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestConditionThatExplainsTheFailureIsQuoted(t *testing.T) {
	const (
		working = "{type: Reconciling, status: 'True', reason: Progressing, message: at work, observedGeneration: 2}"
		missing = "{type: Ready, status: 'False', reason: SourceNotReady, message: not found, observedGeneration: 2}"
		unready = "{type: Ready, status: 'False', reason: Progressing, message: at work, observedGeneration: 2}"
		fetched = "{type: SourceReady, status: 'False', reason: NoChart, message: not found, observedGeneration: 2}"
		failed  = "{type: Released, status: 'False', reason: UpgradeFailed, message: timeout, observedGeneration: 2}"
		benign  = "{type: Drifted, status: 'False', reason: NoDriftDetected, message: all is well, observedGeneration: 2}"
	)
	for conditions, want := range map[string]string{
		working + "," + missing:                "not found",
		missing + "," + working:                "not found",
		unready + "," + fetched:                "not found",
		working + "," + missing + "," + failed: "timeout",
		benign + "," + working:                 "at work",
	} {
		live := fixture.Objects(t, "{apiVersion: a.example/v1, kind: A, metadata: {name: a, generation: 2}, "+
			"status: {observedGeneration: 1, conditions: ["+conditions+"]}}")[0].Unstructured()
		assert.Contains(t, QuoteCurrentGeneration(live), want, conditions)
	}
	observed := fixture.Objects(t, "{apiVersion: a.example/v1, kind: A, metadata: {name: a, generation: 2}, "+
		"status: {observedGeneration: 2, conditions: ["+working+","+missing+"]}}")[0].Unstructured()
	assert.Contains(t, bySigns(observed).Reason, "not found")
	assert.Contains(t, ByRow(observed, Verdict{}, true).Reason, "not found")
}
