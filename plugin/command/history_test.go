package command

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

func TestRevisionExplainsWritesOutsideItsDiff(t *testing.T) {
	changes := &plan.Plan{Objects: []*plan.Object{{Op: plan.OpUpdate}, {Op: plan.OpNone}, {Op: plan.OpDelete}}}
	explain := func(updated int) []string {
		return (&historyOptions{}).explainDiff(history.Revision{Result: history.Done, Counts: history.Counts{Updated: updated}}, plan.NewReview(changes))
	}
	assert.Empty(t, explain(1))
	assert.Equal(t, []string{"The diff omits 3 objects with unchanged files, which the run adopted or restored."}, explain(4))
}
