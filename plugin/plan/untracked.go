package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
)

// untracked returns a note for an existing object that the record doesn't list, so that the user
// sees the takeover in the plan.
func untracked(w *candidate, own compare.Ownership) []string {
	if !w.tracked || w.recorded {
		return nil
	}
	var managers []string
	for _, e := range own.Entries {
		if !own.Ours(e.Author) && own.Adopted(e.Author) {
			managers = append(managers, e.Author.Manager)
		}
	}
	note := fmt.Sprintf("the object exists and is not tracked yet: manifest %s will track it", w.out.Manifest)
	if len(managers) > 0 {
		slices.Sort(managers)
		note += ", and take over the fields owned by " + strings.Join(slices.Compact(managers), ", ")
	}
	return []string{note}
}
