package planner

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// collectRemarks adds the cautions about single objects to the plan, and the questions without an
// answer. Repeated items are only reported with a write, because an unchanged object may be cached.
func collectRemarks(d *draft) {
	for _, s := range d.subjects {
		for _, r := range s.repeats {
			if s.Op.Writes() && !r.hasEffect {
				s.caution(plan.TypeInput, r.text+": the entry without an effect is left out")
			}
		}
		d.plan.Findings.Add(s.planFindings...)
	}
}

// caution adds a remark about a likely mistake. The plan shows it even if the object is unchanged.
func (s *subject) caution(findingType, text string) {
	f := plan.Caution(findingType, "%s: %s: %s", s.Desired.Origin, s.Ref, s.Scrub(text))
	s.planFindings = append(slices.Clip(s.planFindings), f.In(s.Manifest).About(s.Ref))
}

// noteUnchecked adds a question without an answer. Many objects may have the same one.
func (s *subject) noteUnchecked(question string) {
	s.planFindings = append(slices.Clip(s.planFindings), plan.NotChecked(plan.TypePermission, "not checked: %s", question))
}
