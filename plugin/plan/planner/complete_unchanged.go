package planner

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
)

// writeUnchanged makes the plan also write the compared objects that are unchanged, as the original
// tool does on every apply. It skips objects that are never updated. No live value changes, but the
// write takes over fields that another manager spelled differently.
func writeUnchanged(d *draft) {
	for _, t := range d.targets {
		if t.Op != plan.OpNone || t.Live == nil || t.comparison == nil || t.Strategy.Update == rules.UpdateSkip {
			continue
		}
		if t.Mapping.SupportsOnlyPut() {
			t.Send = newUpdate(t).Merge()
		}
		t.SetOp(plan.OpUpdate, "")
		t.Force = true
		t.note("it is unchanged, but written again (--always-write)")
	}
}
