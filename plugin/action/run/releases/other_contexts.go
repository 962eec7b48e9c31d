package releases

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// WarnAboutOtherContexts warns about recorded objects of releases that are left out because of their
// kubeContext, and reports whether there are any. The kubeconfig may just have another name for that
// context, so nothing must be deleted.
func (s Set) WarnAboutOtherContexts() (found bool) {
	for _, result := range s.Results {
		rec := s.Records[result.Manifest]
		if rec == nil || !s.Selected[result.Manifest] {
			continue
		}
		for _, other := range result.OtherContexts {
			isOnlyInOther := func(e state.Entry) bool {
				has := func(r builder.Release) bool { return contains(r, e.Key.Ref()) }
				return has(other) && !slices.ContainsFunc(result.Releases, has)
			}
			if slices.ContainsFunc(rec.Entries, isOnlyInOther) {
				s.Remarks.Add(plan.Caution(plan.TypeTarget,
					"manifest %s: release %s is for another kubeContext, but was applied here: nothing is deleted in this run. "+
						"To delete its objects, disable the release for one run", result.Manifest, other.Name).In(result.Manifest))
				found = true
			}
		}
	}
	return found
}
