package plan

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Against compares two sets of built objects without a cluster. base replaces the live and
// last-applied objects. Lists are compared by position, and fields have no owners. Only the mask
// rules are used, and rules may be nil. The values in secrets are masked too.
func Against(desired, base []object.Object, rules *rules.Config, secrets *mask.Secrets) *Plan {
	out := &Plan{rules: rules, secrets: secrets}
	old := make(map[object.Ref]object.Object, len(base))
	for _, o := range base {
		old[o.Ref()] = o
	}
	isDesired := map[object.Ref]bool{}
	for _, o := range desired {
		isDesired[o.Ref()] = true
		before, exists := old[o.Ref()]
		out.Objects = append(out.Objects, againstOne(o, before, exists))
	}
	for _, o := range base {
		if !isDesired[o.Ref()] {
			out.Objects = append(out.Objects, &Object{
				Ref: o.Ref(), Key: state.KeyOf("", o), Op: OpDelete, Live: o.Body, before: comparable(o.Body),
			})
		}
	}
	return out
}

func againstOne(o, base object.Object, exists bool) *Object {
	out := &Object{Ref: o.Ref(), Key: state.KeyOf("", o), Desired: o, after: comparable(o.Body)}
	if !exists {
		out.Op = OpCreate
		return out
	}
	out.Live, out.before = base.Body, comparable(base.Body)
	// Both sides are files, so a null or an empty list is intentional.
	for _, f := range compare.Files(out.after, out.before) {
		v := VerdictChange
		if !f.Desired.OK {
			v = VerdictRemove
		}
		out.Differences = append(out.Differences, difference(f, v, compare.Ownership{Adopted: func(compare.Author) bool { return false }}))
	}
	if len(out.Differences) > 0 {
		out.Op = OpUpdate
	}
	return out
}
