package inspect

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/difference"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestRollbackCoversTheNewObjectsOfAllFailingWorkloads(t *testing.T) {
	policy := object.Ref{Kind: "NetworkPolicy", Namespace: "b", Name: "deny"}
	older := object.Ref{Kind: "NetworkPolicy", Namespace: "c", Name: "deny"}
	found := []foundDifferences{
		{Result: difference.Result{Repair: difference.Repair{RollbackTo: 2}}},
		{Result: difference.Result{Repair: difference.Repair{RollbackTo: 2, Created: []object.Ref{policy}}}},
		{Result: difference.Result{Repair: difference.Repair{RollbackTo: 1, Created: []object.Ref{older}}}},
	}
	assert.Equal(t, []object.Ref{policy}, listCreated(found, 2))
}
