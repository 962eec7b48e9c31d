package plan

import "slices"

// Review is a plan with all that its user should know. Checks read the plan, and return findings and obstacles for it.
type Review struct {
	*Plan
	// Findings has the effects and the remarks, except those that an Object has itself.
	Findings Findings
	// Obstacles are set by the command that judges the plan. Operation is the command that would run it, such as
	// "apply". It is empty if another tool would.
	Obstacles Obstacles
	Operation string
}

// NewReview starts with the remarks of a plan.
func NewReview(p *Plan) *Review { return &Review{Plan: p, Findings: slices.Clone(p.Remarks)} }

// PrependFindings puts findings from before the comparison in front of the others.
func (r *Review) PrependFindings(earlier Findings) {
	r.Findings = slices.Concat(earlier, r.Findings)
	for i, f := range earlier {
		r.Findings[i].Message = r.Masker.Scrub(f.Message)
		r.Findings[i].Predicate = r.Masker.Scrub(f.Predicate)
	}
}

// WithPlan returns a copy of the review for another form of its plan, such as a selection.
func (r Review) WithPlan(p *Plan) *Review {
	r.Plan = p
	return &r
}
