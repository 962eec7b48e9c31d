package planner

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Against compares two sets of built objects without a cluster. base replaces the live and
// last-applied objects. Lists are compared by position, and fields have no owners. Only the mask
// rules of config are used, and it may be nil. The values in secrets are masked too.
func Against(desired, base []object.Object, config *rules.Config, secrets *mask.Secrets) *plan.Plan {
	return Pairs{}.Against(desired, base, config, secrets)
}

// Against is like the function Against, and also compares the paired objects.
func (p Pairs) Against(desired, base []object.Object, config *rules.Config, secrets *mask.Secrets) *plan.Plan {
	out := &plan.Plan{Rules: config}
	old := make(map[object.Ref]map[string]any, len(base))
	for _, o := range base {
		old[p.resolve(o.Ref())] = o.Body
	}
	isDesired := map[object.Ref]bool{}
	for _, o := range desired {
		isDesired[o.Ref()] = true
		out.Objects = append(out.Objects, planAgainstFile(o, old[o.Ref()]))
	}
	for _, o := range base {
		if !isDesired[p.resolve(o.Ref())] {
			deleted := &plan.Object{
				Ref:  o.Ref(),
				Key:  state.KeyOf("", o),
				Live: o.Body,
				Diff: plan.Diff{Before: compare.Normalize(o.Body)},
			}
			deleted.SetOp(plan.OpDelete, "")
			out.Objects = append(out.Objects, deleted)
		}
	}
	for o, ref := range findPredecessors(out.Objects[:len(desired)], out.Objects[len(desired):]) {
		body := old[ref]
		if body != nil {
			setPredecessor(o, &plan.Object{Ref: ref, Live: body}, body)
		}
	}
	pairSimilarFiles(out.Objects[:len(desired)], out.Objects[len(desired):])
	out.Hide(secrets)
	return out
}

// planAgainstFile compares an object with its base, which may be nil.
func planAgainstFile(o object.Object, base map[string]any) *plan.Object {
	out := &plan.Object{
		Ref:     o.Ref(),
		Key:     state.KeyOf("", o),
		Desired: o,
		Live:    base,
		Diff:    plan.Diff{After: compare.Normalize(o.Body)},
	}
	if base == nil {
		out.SetOp(plan.OpCreate, "")
		return out
	}
	out.Diff.Before = compare.Normalize(base)
	// Both sides are files, so a null or an empty list is intentional.
	out.Differences = judgeWithoutOwners(compare.Files(out.Diff.After, out.Diff.Before))
	if len(out.Differences) > 0 {
		out.SetOp(plan.OpUpdate, "")
		addFacts(out)
	}
	if object.RefOf(base).Namespace != out.Ref.Namespace { // Pods don't restart in another namespace
		for i := range out.Differences {
			out.Differences[i].RestartsPods = false
		}
	}
	return out
}

// judgeWithoutOwners returns the differences between two objects that no manager has written.
func judgeWithoutOwners(findings []compare.Finding) []plan.Difference {
	out := slices.Grow([]plan.Difference(nil), len(findings))
	for _, f := range findings {
		verdict := plan.VerdictChange
		if !f.Desired.OK {
			verdict = plan.VerdictRemove
		}
		out = append(out, newDifference(f, verdict, compare.Ownership{}))
	}
	return out
}
