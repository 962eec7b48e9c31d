package order

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
)

// ForPlan finds the order in which the objects of a plan are written and deleted. config has the
// user's groups and rules, and may be nil.
func ForPlan(objects []*plan.Object, config *rules.Config) (Graph, error) {
	settings := plan.FindOwnSettings(objects, func(o *plan.Object) bool { return o.Handover.HasWait(plan.ForAdmission) })
	in := make([]*Object, len(objects))
	for i, o := range objects {
		in[i] = &Object{
			Ref:                 o.Ref,
			Manifest:            o.Manifest,
			Body:                o.Desired.Body,
			IsRemovedFromFiles:  o.IsRemovedFromFiles(),
			Deleted:             o.Op == plan.OpDelete,
			IsInOtherManifest:   o.Ownership.IsInOtherManifest,
			Handover:            o.Handover,
			FollowsDryRuns:      settings[o] != nil,
			HasFinalizedObjects: o.Loss.HasFinalizedObjects,
			RestartSources:      o.Restart.Sources,
			BlocksNothing:       o.BlocksNothing,
		}
		if o.IsRemovedFromFiles() {
			in[i].Body = o.Live
		}
	}
	return New(in, config)
}
