package planner

import (
	"fmt"
	"slices"
)

// collectRemarks adds the warnings about single objects to the plan, and the questions without an
// answer. Repeated items are only reported with a write, because an unchanged object may be cached.
func collectRemarks(d *draft) {
	for _, s := range d.subjects {
		for _, r := range s.repeats {
			if s.Op.Writes() && !r.hasEffect {
				s.warn(r.text + ": the entry without an effect is left out")
			}
		}
		for _, text := range s.warnings {
			d.plan.Warnings = append(d.plan.Warnings, fmt.Sprintf("%s: %s: %s", s.Desired.Origin, s.Ref, s.Scrub(text)))
		}
		if s.unchecked != "" && !slices.Contains(d.plan.Notes, s.unchecked) {
			d.plan.Notes = append(d.plan.Notes, s.unchecked)
		}
	}
}

func (s *subject) warn(text string) {
	if !slices.Contains(s.warnings, text) {
		s.warnings = append(slices.Clip(s.warnings), text)
	}
}
