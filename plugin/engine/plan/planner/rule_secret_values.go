package planner

import (
	"context"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// A program or a person may fill in a key of a Secret. The cluster then has the only copy of that value.

// leaveFilledKeys leaves a value that others have written, if the files have an empty placeholder or no longer have the key.
func leaveFilledKeys(_ context.Context, s *subject) (d objectDecision, _ error) {
	c := s.comparison
	if s.Strategy.Authoritative || !object.IsSecret(c.live) {
		return nil, nil
	}
	d = objectDecision{guardSecretValues}
	for _, key := range fields.SortedKeys(fields.MapAt(c.live, "data")) {
		path := fieldpath.MakePathOrDie("data", key)
		f := compare.Finding{
			Path:    path,
			Desired: c.finder.Lookup(c.desired, path),
			Applied: c.finder.Lookup(c.applied, path),
			Live:    c.finder.Lookup(c.live, path),
		}
		if f.Live.V != "" && (c.isEmptyPlaceholder(f) || c.isGivenUp(f)) {
			d = append(d, leave(path))
		}
	}
	return d, nil
}

// isEmptyPlaceholder reports whether a key is empty in the files, and the last apply has given it no value either.
func (c *comparison) isEmptyPlaceholder(f compare.Finding) bool {
	switch {
	case f.Desired.V != "":
		return false
	case c.applied == nil:
		return len(c.ownership.Others(f)) > 0
	}
	return !f.Applied.OK || f.Applied.V == ""
}

// isGivenUp reports whether the files have dropped an edited key that no other manager would keep. For example, the fields
// of kubectl apply count as ours.
func (c *comparison) isGivenUp(f compare.Finding) bool {
	return !f.Desired.OK && c.isEditedByOthers(f) && len(c.ownership.Others(f)) == 0
}

// isEditedByOthers is false for a value that a webhook has changed during our own apply.
func (c *comparison) isEditedByOthers(f compare.Finding) bool {
	isOnlyOurs := len(c.ownership.Filter(f, c.ownership.IsOurs)) > 0 && len(c.ownership.AllButUs(f)) == 0
	return f.Applied.OK && !object.Equal(f.Applied.V, f.Live.V) && !isOnlyOurs
}

// overwritesSecretValue reports whether a write replaces a value of a Secret that others have written.
func (c *comparison) overwritesSecretValue(j judgedFinding) bool {
	isValue := len(j.Path) == 2 && j.Path[0].Equals(fields.Name("data")) && j.Live.OK && j.Live.V != ""
	if !isValue || !c.guardsSecretValues {
		return false
	}
	switch j.verdict {
	case plan.VerdictConflict:
		return true
	case plan.VerdictDrift, plan.VerdictChange:
		return c.isEditedByOthers(j.Finding)
	default:
		return false
	}
}
