package run

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// suggestRollbacks returns the commands that undo a failed apply and the failed runs before it, and notes about them.
func (compared *objectPlan) suggestRollbacks(ctx context.Context, tx *transaction) (commands, notes []string) {
	written := tx.journal.Histories()
	isRetry := tx.outcome.HasStarted // otherwise this run hasn't tried the objects of earlier failures
	histories := rollback.Histories{}
	var order, involved []string
	for _, m := range compared.Plan.Manifests {
		if m.Record == nil {
			continue
		}
		order = append(order, m.Name)
		isAwaited := func(o *plan.Object) bool { return o.Past.Awaited && o.Manifest == m.Name }
		if written[m.Name] != nil || (isRetry && m.Record.LastRun.HasFailedChanges) || slices.ContainsFunc(compared.Plan.Objects, isAwaited) {
			involved = append(involved, m.Name)
		}
		if written[m.Name] != nil {
			histories[m.Name] = written[m.Name].History()
		}
	}
	if len(involved) == 0 {
		return nil, nil
	}
	beside := compared.set.records[involved[0]].Address()
	series, readErr := rollback.ReadSeries(compared.set.newHistoryReader(ctx, beside), histories, order...)
	for name := range histories {
		if _, isKnown := compared.conn.targets[name]; !isKnown && series.Has(name) {
			beside.Manifest = name
			compared.conn.targets[name] = compared.conn.lookup.Describe(ctx, beside)
		}
	}
	formatter := compared.conn.targets.newFormatter(compared.result.Planner.FieldManager)
	advice := series.Advise(involved, order, formatter.CanJoin)
	if readErr != nil && len(advice.Commands) > 0 {
		advice.Notes = append(advice.Notes, fmt.Sprintf("Not checked: %s: %v", rollback.UnreadSeries, readErr))
	}
	return formatter.Format(advice.Commands...), advice.Notes
}

// advise returns the next steps after a run that has ended with an error.
func (a *Apply) advise(ctx context.Context, tx *transaction, err error) (next NextCommands) {
	if !a.own.Atomic { // after --atomic, the Pods that failed don't exist any more
		next = a.compared.suggestNext(tx.outcome)
	}
	undone, isUnreadyAfterUndo := errors.AsType[*unreadyError](err)
	switch {
	case isUnreadyAfterUndo && !undone.objects[0].IsOutside:
		next.Status = a.compared.inspectCommand("status", undone.objects[0])
	case a.own.Atomic, !a.mayWrite(), host.IsRefused(ctx, err), len(next.Restarts) > 0:
	case isResultUnknown(tx.outcome):
		next.Notes = []string{"No object is known to have failed. Once the error is resolved, run the same command to finish the run."}
	default:
		next.Rollbacks, next.Notes = a.compared.suggestRollbacks(ctx, tx)
	}
	return next
}
