package planner

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestRemovedJobOfAnyGroupDoesNotRunAgain(t *testing.T) {
	for kind, staysRemoved := range map[string]bool{
		"apiVersion: batch/v1, kind: Job":                  true,
		"apiVersion: batch.volcano.sh/v1alpha1, kind: Job": true,
		"apiVersion: example.com/v1, kind: Task":           false,
	} {
		desired := fixture.Objects(t, "{"+kind+", metadata: {name: a}, spec: {ttlSecondsAfterFinished: 0}}")[0]
		s := &subject{
			Object:   &plan.Object{Ref: desired.Ref(), Desired: desired, ContentHash: "same"},
			planner:  &Planner{},
			entry:    state.Entry{ContentHash: "same"},
			recorded: true,
		}
		require.NoError(t, follow(t.Context(), s, []objectRule{findJobEnd, keepEndedJob}))
		assert.Equal(t, staysRemoved, s.Past.Finished, kind)
		assert.Equal(t, staysRemoved, s.Past.JobEnd != "", kind)
	}
}
