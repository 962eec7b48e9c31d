package planner

import (
	"fmt"
	"slices"
)

// collectRemarks adds the warnings about single objects to the plan, and the questions without an
// answer. Repeated items are only reported with a write, because an unchanged object may be cached.
func collectRemarks(d *draft) {
	for _, t := range d.targets {
		for _, r := range t.repeats {
			if t.Op.Writes() && !r.hasEffect {
				t.warn(r.text + ": the entry without an effect is left out")
			}
		}
		for _, text := range t.warnings {
			d.plan.Warnings = append(d.plan.Warnings, fmt.Sprintf("%s: %s: %s", t.Desired.Origin, t.Ref, t.Scrub(text)))
		}
		if t.unchecked != "" && !slices.Contains(d.plan.Notes, t.unchecked) {
			d.plan.Notes = append(d.plan.Notes, t.unchecked)
		}
	}
}

func (t *target) warn(text string) {
	if !slices.Contains(t.warnings, text) {
		t.warnings = append(slices.Clip(t.warnings), text)
	}
}
