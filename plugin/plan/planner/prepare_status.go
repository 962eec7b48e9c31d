package planner

import (
	"context"

	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
)

// leaveStatus leaves the status of a kind without a status subresource to the cluster, if this tool
// owns it and the files no longer have it. Omitting it would erase what controllers wrote.
func leaveStatus(_ context.Context, t *target) error {
	c := t.comparison
	if !t.Mapping.HasStatus() && c.desired["status"] == nil && compare.Holds(c.ownership.Owned(), statusPath()) {
		c.left = append(c.left, statusPath())
	}
	return nil
}

func statusPath() fieldpath.Path { return fieldpath.MakePathOrDie("status") }
