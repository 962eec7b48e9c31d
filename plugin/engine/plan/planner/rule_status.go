package planner

import (
	"context"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// leaveStatus leaves the status of a kind without a status subresource to the cluster, if this tool
// owns it and the files no longer have it. Omitting it would erase what controllers wrote.
func leaveStatus(_ context.Context, s *subject) (objectDecision, error) {
	c := s.comparison
	if !s.Mapping.HasStatus() && c.desired["status"] == nil && compare.Holds(c.ownership.Owned(), statusPath()) {
		return objectDecision{leave(statusPath())}, nil
	}
	return nil, nil
}

// revealStatus makes sure that a status in the files overwrites no live value unseen. While it is unchanged in
// the files, the live values stay. Otherwise the diff starts from them instead of the last applied ones.
func revealStatus(_ context.Context, s *subject) (d objectDecision, _ error) {
	c := s.comparison
	if c.desired["status"] == nil || c.applied == nil {
		return nil, nil
	}
	isChanged := !object.Equal(c.desired["status"], c.applied["status"])
	desired := map[string]any{"status": c.desired["status"]}
	if !isChanged && s.Mapping.HasStatus() {
		return nil, nil // it isn't sent
	}
	var edits []fields.Edit
	for _, f := range compare.Bodies(desired, desired, map[string]any{"status": c.live["status"]}, c.schema, c.custom, nil).Findings {
		live := c.finder.Lookup(c.live, f.Unit())
		if live.OK {
			edits = append(edits, fields.Edit{Path: f.Unit(), To: live})
		}
	}
	if isChanged {
		return objectDecision{edit(nil, edits)}, nil
	}
	for _, e := range edits {
		d = append(d, ignore(e.Path))
	}
	return append(d, exempt(statusPath())), nil
}

func statusPath() fieldpath.Path { return fieldpath.MakePathOrDie("status") }
