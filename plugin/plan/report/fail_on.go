package report

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// CheckFailOn returns an error if the report has a finding of a type in FailOn. An added field that
// the plan removes doesn't count.
func (r *Plan) CheckFailOn() error {
	kept := len(slices.DeleteFunc(slices.Clone(r.Added), func(f AddedField) bool { return f.Removed }))
	return plan.CheckFindings(r.FailOn, kept, r.Effects)
}
