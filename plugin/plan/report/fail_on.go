package report

import (
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

// failOnAdded is a value of config.FailOnValues.
const failOnAdded = "added"

// CheckFailOn returns an error if the plan has a finding of a type in FailOn. An added field that
// the plan removes doesn't count.
func (r *Plan) CheckFailOn() error {
	kept := len(slices.DeleteFunc(slices.Clone(r.Added), func(f AddedField) bool { return f.Removed }))
	if kept > 0 && slices.Contains(r.FailOn, failOnAdded) {
		return fmt.Errorf("%s added by hand (--fail-on added): copy each one into the files, or remove it", wording.Count(kept, "field"))
	}
	return nil
}
