package planner

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// An edit may change the form of a field, for example valueFrom to value. The new field then belongs
// to its author, and the server refuses it together with the desired one.

const becauseDisplacing = "another manager set this field in place of the desired one, and the server refuses to have both"

// maxSparedFields limits the dry-runs that find out which fields may stay.
const maxSparedFields = 16

// findDisplacingFields finds the fields of other managers that may contradict a restored or changed
// value. They are in a mapping around that value which the server's refusal names.
func findDisplacingFields(c *comparison, body map[string]any, at causeMatcher) (out []obstacle) {
	add := func(p fieldpath.Path, v plan.FieldVerdict) {
		if !slices.ContainsFunc(out, func(o obstacle) bool { return fields.AreRelated(o.path, p) }) {
			out = append(out, obstacle{path: p, verdict: v, because: becauseDisplacing})
		}
	}
	for _, f := range c.local.Findings {
		v := judgeDisplaced(c, f)
		if v == "" || fields.AreRelated(f.Path, fields.Path([]string{"metadata"})) {
			continue
		}
		for unit, n := f.Unit(), len(f.Unit())-1; n > 0; n-- {
			mapping := unit[:n:n]
			switch {
			case !at.names(mapping):
			case v == plan.VerdictRemove:
				add(f.Path, v)
			default:
				eachForeignField(c, body, mapping, func(p fieldpath.Path) {
					if !mayBlockOnlyAChange(c, p) {
						add(p, v)
					}
				})
			}
		}
	}
	return out
}

// judgeDisplaced returns the verdict for the obstacles of a finding, or "" if it has no right to remove any.
func judgeDisplaced(c *comparison, f compare.Finding) plan.FieldVerdict {
	isEdited := f.Applied.OK && !object.Equal(f.Applied.V, f.Live.V)
	_, isMapping := f.Desired.V.(map[string]any) // such as emptyDir: {}
	v := judge(f, c.ownership)
	isController := func(a compare.Author) bool { return !c.isByHand(a) }
	switch {
	case f.Excluded || (f.Guessed && !isMapping):
		return ""
	case v == plan.VerdictDrift:
		return v
	case isEdited && f.Desired.OK:
		return plan.VerdictConflict // both sides changed the field
	case v == plan.VerdictRelease && !isEdited && !slices.ContainsFunc(c.ownership.Others(f), isController):
		return plan.VerdictRemove // the files adopted an edit, and now have another form
	default:
		return ""
	}
}

// mayBlockOnlyAChange reports whether the files change a field beside a foreign one, and no applied
// field there was edited. Drift elsewhere gives no right to remove such a field.
func mayBlockOnlyAChange(c *comparison, foreign fieldpath.Path) bool {
	isNew := false
	isDisplaced := false
	for _, f := range c.local.Findings {
		last := len(foreign) - 1
		if len(f.Path) == len(foreign) && f.Path[:last].Equals(foreign[:last]) && f.Desired.OK {
			isNew = isNew || !object.Equal(f.Desired.V, f.Applied.V)
			isDisplaced = isDisplaced || judgeDisplaced(c, f) != ""
		}
	}
	return isNew && !isDisplaced
}

// eachForeignField visits the outermost fields in a mapping that another manager owns and the files
// lack. It visits arbitrary keys one by one, and doesn't enter lists.
func eachForeignField(c *comparison, body map[string]any, mapping fieldpath.Path, visit func(fieldpath.Path)) {
	inside, _ := fields.Lookup(body, mapping).V.(map[string]any)
	for _, k := range fields.SortedKeys(inside) {
		p := append(slices.Clip(mapping), fields.Name(k))
		switch {
		case fields.Lookup(c.desired, p).OK, fields.SchemaAt(c.schema, p).HasAnyKeys():
			eachForeignField(c, body, p, visit)
		case len(c.ownership.AllButUs(compare.Finding{Path: p})) > 0:
			visit(p)
		}
	}
}

// removeFewest dry-runs the body without the candidates, and then spares each one that the server
// accepts. It adds the others to the obstacles.
func removeFewest(ctx context.Context, s *subject, body map[string]any, candidates []obstacle) (map[string]any, error) {
	c := s.comparison
	earlier := s.comparison.obstacles
	try := func(removed []obstacle) (map[string]any, error) {
		c.obstacles = slices.Concat(earlier, removed)
		without := body
		for _, o := range removed {
			without = fields.Remove(without, o.path)
		}
		return dryRunPatch(ctx, s, without)
	}
	result, err := try(candidates)
	if len(candidates) > maxSparedFields {
		return result, err
	}
	for i := len(candidates) - 1; i >= 0 && err == nil && len(candidates) > 1; i-- {
		patch := s.Request.Patch
		obstacles := c.obstacles
		fewer := slices.Delete(slices.Clone(candidates), i, i+1)
		answer, refusalErr := try(fewer)
		if apierrors.IsInvalid(refusalErr) {
			s.Request.Patch = patch
			c.obstacles = obstacles
		} else {
			result = answer
			err = refusalErr
			candidates = fewer
		}
	}
	return result, err
}
