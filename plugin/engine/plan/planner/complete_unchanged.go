package planner

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
)

// writeUnchanged makes the plan also write the compared objects that are unchanged, as the original
// tool does on every apply. It skips objects that are never updated. No live value changes, but the
// write takes over fields that another manager spelled differently.
func writeUnchanged(d *Draft) {
	for _, s := range d.subjects {
		if s.Op != plan.OpNone || s.Live == nil || s.comparison == nil || s.Strategy.Update == rules.UpdateSkip {
			continue
		}
		if s.Mapping.SupportsOnlyPut() {
			s.Request.Send = newUpdate(s).Merge()
		}
		s.SetOp(plan.OpUpdate, "")
		s.Request.Force = true
		s.AddFinding(plan.Note(plan.TypeComparison, "it is unchanged, but written again (--always-write)"))
	}
}
