package planner

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"

// A finding is a message for the user. The planner works on many objects in parallel, so each object collects its own
// findings. collectFindings copies them into the plan at the end. They are printed even if the object is unchanged.

// collectFindings adds the findings of all objects to the plan.
func collectFindings(d *Draft) {
	for _, s := range d.subjects {
		warnAboutDuplicateItems(s)
		d.Plan.Remarks.Add(s.planFindings...)
	}
}

// warnAboutDuplicateItems reports the list items that the planner has dropped because another item has the same key,
// such as a variable that a container sets twice.
func warnAboutDuplicateItems(s *subject) {
	// Later runs may take an unchanged object from a cache, and skip the search for such items.
	// The finding shouldn't depend on that cache, so it only comes with a write.
	if !s.Op.Writes() {
		return
	}
	for _, item := range s.repeats {
		if !item.hasEffect {
			remark(s.newCaution(plan.TypeInput, item.text+": the entry without an effect is left out"))(s)
		}
	}
}

// newCaution describes a likely mistake in the object, with its file and line. It masks the text. A caution stops no run.
func (s *subject) newCaution(findingType, text string) plan.Finding {
	return plan.Caution(findingType, "%s: %s: %s", s.Desired.Origin, s.Ref, s.Scrub(text)).In(s.Manifest).About(s.Ref)
}

// newSkippedCheck describes a check that couldn't be made, usually because the user lacks a permission. The text completes
// "not checked: …". The finding names no object, so that the same text from many objects is printed once.
func newSkippedCheck(text string) plan.Finding {
	return plan.NotChecked(plan.TypePermission, "not checked: %s", text)
}
