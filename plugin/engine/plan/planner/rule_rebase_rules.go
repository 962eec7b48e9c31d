package planner

import (
	"context"
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// applyRebaseRules removes the fields that the user's rules remove, and leaves others to the cluster.
func applyRebaseRules(_ context.Context, s *subject) (objectDecision, error) {
	c := s.comparison
	byRules := rules.Rebase(c.policy.Rules, c.schema, c.desired, c.live)
	d := objectDecision{rebase(byRules)}
	if len(byRules.Removed) > 0 {
		d = append(d, rewrite(func(body map[string]any) map[string]any { return fields.Remove(body, byRules.Removed...) }))
	}
	return d, nil
}

// differsOnlyByRules reports whether the files have only changed values that rules keep from the cluster.
func (c *comparison) differsOnlyByRules() bool {
	isLive := func(p fieldpath.Path) bool {
		return object.Equal(fields.Lookup(c.files, p).V, fields.Lookup(c.live, p).V)
	}
	unused := slices.Concat(slice.Reject(c.byRules.Left, isLive), c.byRules.Removed)
	if len(unused) == 0 || c.basis != plan.BasisRecord {
		return false
	}
	return object.Equal(fields.Remove(c.files, unused...), fields.Remove(c.last, unused...))
}
