package run

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// The undo of --atomic deletes the objects that the run has created.
func TestFailedRunOnlySpeaksOfItsPlannedDeletions(t *testing.T) {
	result := apply.Result{Objects: []apply.ObjectResult{
		{Op: plan.OpCreate, Outcome: apply.OutcomeFailed},
		{Op: plan.OpDelete, Outcome: apply.OutcomeSkipped},
	}}
	assert.Equal(t, ". The planned deletions were skipped", describeSkippedDeletions(result))
	result.Objects[1].Outcome = apply.OutcomeFailed
	assert.Empty(t, describeSkippedDeletions(result))
}
