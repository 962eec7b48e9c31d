package planner

import (
	"cmp"
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
)

// complete adds what depends on all objects of a plan, in order. Each step is in a file
// complete_*.go.
//
// These steps refuse objects:
//   - confinePreview: a preview would write into the namespace of another environment.
//   - omitUnselected: a new object needs a Namespace or a definition that isn't selected.
//   - checkOwners: Kubernetes would delete the object, because its new owner doesn't exist.
//   - CheckGeneratedSecrets: a chart would replace a password only because its lookup finds nothing.
//   - CheckNeededSecrets: a rollback would start Pods whose Secret is lost.
//   - checkAdoption: state adopt would change a value.
//   - planDeletions: a guard of package prune needs the user's permission.
//   - checkDeletions: a deletion or replacement would also delete claims, or objects that must stay. Or
//     a replaced volume is in use.
//   - holdBack: in a rollback, a change would break a link, because the other end is refused.
//   - limitDeletions: there are more deletions than --max-prune allows.
//   - planHandovers: a workload would run beside a departing one that has its volume or host port, or the
//     current holder of an exclusive value stays.
func (ownProcedure) complete(ctx context.Context, d *draft) error {
	if err := dryRunCreations(ctx, d); err != nil {
		return err
	}
	if err := deferDryRuns(ctx, d); err != nil { // it plans objects again, so no guard may come before it
		return err
	}
	guards := newGuards(ctx, d) // they must know the omitted objects too
	confinePreview(d)
	pairPredecessors(ctx, d)
	if err := omitUnselected(d); err != nil {
		return err
	}
	if err := planRestarts(ctx, d); err != nil {
		return err
	}
	checks := []Check{d.checkOwners, d.planner.CheckGeneratedSecrets, d.planner.CheckNeededSecrets, d.planner.checkAdoption}
	for _, check := range checks {
		if err := refuseWrites(ctx, d, check); err != nil {
			return err
		}
	}
	readBindings(ctx, d)
	listManifests(d)
	collectFindings(d)
	planDeletions(d, guards, findSpared(ctx, d))
	dropForeignEntries(d)
	cmp.Or(d.planner.Settings, &plan.SettingsSchemas{Cluster: d.planner.Cluster}).AddMasking(ctx, d.plan.Objects)
	checkDeletions(ctx, d)
	if err := holdBack(ctx, d); err != nil {
		return err
	}
	limitDeletions(d)
	spareRefused(d)
	describeLeftovers(d)
	planRepairs(d)
	if err := planHandovers(ctx, d); err != nil {
		return err
	}
	noteBlockedDeletions(d)
	warnAboutMistypedManifests(d)
	markHarmlessWebhooks(ctx, d)
	order.Check(d.plan)
	if d.planner.WriteUnchanged {
		writeUnchanged(d)
	}
	return nil
}
