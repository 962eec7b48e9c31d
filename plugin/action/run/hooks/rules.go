package hooks

import (
	"context"
	"slices"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Runners returns the Runner of a manifest.
type Runners func(manifest string, policy apply.Policy) Runner

// Announce returns the rule that adds the hooks of charts to a plan.
func (runners Runners) Announce(charts releases.Set) planner.Rule {
	return func(ctx context.Context, d *planner.Draft) (planner.Decision, error) {
		policy := apply.Policy{FieldManager: d.FieldManager()}
		return charts.AnnounceHooks(d.Plan, func(manifest, release string, h helm.Hook, last *state.HookBody) *plan.Object {
			return runners(manifest, policy).compare(ctx, release, h, last)
		}), nil
	}
}

// PlanDeletions returns the rule that passes the objects which the policies of hooks would delete through the gate.
func (runners Runners) PlanDeletions(listHooked func(*plan.Plan) []releases.Hooked) planner.Rule {
	return func(ctx context.Context, d *planner.Draft) (decided planner.Decision, _ error) {
		newGate := sync.OnceValue(d.NewGate)
		policy := apply.Policy{FieldManager: d.FieldManager()}
		soFar := *d.Plan
		err := releases.VisitHooks(listHooked(d.Plan), func(manifest, release string, h helm.Hook) error {
			work, err := runners(manifest, policy).planDeletion(ctx, newGate(), &soFar, release, h)
			soFar.HookDeletions = slices.Concat(soFar.HookDeletions, work.Deletions)
			decided = append(decided, planner.AddHookWork(work))
			return err
		})
		return decided, err
	}
}
