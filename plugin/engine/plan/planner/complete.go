package planner

import "context"

// complete adds what depends on all objects of a plan. Each phase is in a file complete_*.go. Those that aren't lists of
// rules change several objects together, or plan objects again, and their order is the same for every caller.
//
// These phases refuse objects:
//   - confinePreview: a preview would write into the namespace of another environment.
//   - omitUnselected: a new object needs a Namespace or a definition that isn't selected.
//   - Admit: Kubernetes would delete the object, a chart would replace a password, or Pods would lack their Secret.
//   - planDeletions: a guard of package prune needs the user's permission.
//   - checkDeletions: a deletion or replacement would also delete claims, or objects that must stay. Or
//     a replaced volume is in use.
//   - holdBack: in a rollback, a change would break a link, because the other end is refused.
//   - limitDeletions: there are more deletions than --max-prune allows.
//   - planHandovers: a workload would run beside a departing one that has its volume or host port, or the
//     current holder of an exclusive value stays.
func (ownProcedure) complete(ctx context.Context, d *Draft) error {
	if err := dryRunCreations(ctx, d); err != nil {
		return err
	}
	if err := deferDryRuns(ctx, d); err != nil { // it plans objects again, so no guard may come before it
		return err
	}
	if err := revise(ctx, d); err != nil {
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
	if err := follow(ctx, d, d.planner.RuleList.Admit); err != nil {
		return err
	}
	readBindings(ctx, d)
	listManifests(d)
	collectFindings(d)
	planDeletions(d, guards, findSpared(ctx, d))
	dropForeignEntries(d)
	maskSettings(ctx, d)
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
	warnAboutMistypedManifests(d)
	markHarmlessWebhooks(ctx, d)
	checkOrder(d)
	if d.planner.WriteUnchanged {
		writeUnchanged(d)
	}
	return nil
}
