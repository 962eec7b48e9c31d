package releases

import (
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// FindOtherContexts refuses to leave out a release because of its kubeContext if the record has its objects. The
// kubeconfig may just have another name for that context.
func (s Set) FindOtherContexts() (found plan.Obstacles) {
	for _, result := range s.Results {
		rec := s.Records[result.Manifest]
		if rec == nil || !s.Selected[result.Manifest] {
			continue
		}
		for _, other := range result.OtherContexts {
			isOnlyInOther := func(e state.Entry) bool {
				has := func(r builder.Release) bool { return HasObject(r, e.Key.Ref()) }
				return has(other) && !slices.ContainsFunc(result.Releases, has)
			}
			if slices.ContainsFunc(rec.Entries, isOnlyInOther) {
				text := fmt.Sprintf("manifest %s: release %s is for another kubeContext, but was applied here. "+
					"Give this context that name. To delete the objects instead, disable the release for one run", result.Manifest, other.Name)
				found = append(found, plan.Obstacle{Type: plan.ObstacleContext, Message: text})
			}
		}
	}
	return found
}
