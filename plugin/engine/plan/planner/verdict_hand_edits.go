package planner

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// overwritesHandEdit reports whether a write replaces a value that a person has set since the last apply. A conflict
// doesn't count, since it refuses its object.
func (c *comparison) overwritesHandEdit(j judgedFinding) bool {
	owners := c.ownership.Filter(j.Finding, func(compare.Author) bool { return true })
	hasPerson := slices.ContainsFunc(owners, c.isByHand)
	switch j.verdict {
	case plan.VerdictDrift:
		return hasPerson || (len(owners) == 0 && c.isUnsignedEdit(j.Finding))
	case plan.VerdictChange: // kubectl apply causes no conflict, since its fields count as ours
		// In a takeover from kubectl apply, its fields only differ from its annotation by the server's spelling.
		isEdited := c.basis != plan.BasisAnnotation && j.Applied.OK && !object.Equal(j.Applied.V, j.Live.V)
		return hasPerson && isEdited && !j.overrules && !j.Excluded && !slices.ContainsFunc(owners, c.ownership.IsOurs)
	default:
		return false
	}
}

// isUnsignedEdit recognises the edits for which the server records no manager: kubectl scale to or from zero, and a
// field that kubectl rollout undo or kubectl edit has removed from a Pod template.
func (c *comparison) isUnsignedEdit(f compare.Finding) bool {
	workload := kinds.FindWorkload(object.GVKOf(c.live).GroupKind())
	isInTemplate := workload.RollsOut && fields.AreRelated(f.Path, fields.Path(workload.Template))
	return !c.custom && (f.Path.Equals(replicasPath()) || (isInTemplate && !f.Live.OK))
}
