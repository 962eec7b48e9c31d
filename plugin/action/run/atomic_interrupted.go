package run

import (
	"context"
	"errors"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// followsInterruptedApply reports whether the last run of a manifest was an apply that was cancelled or killed.
func followsInterruptedApply(m plan.Manifest) bool {
	if m.Record == nil || !m.Record.Exists {
		return false
	}
	last := history.DescribeLastRun(m.Record)
	return (last.Result == history.Interrupted || last.Result == history.Running) && isApply(last)
}

func isApply(r history.Revision) bool {
	return r.Operation != state.OperationRollback && r.Operation != state.OperationDestroy
}

// findInterrupted returns the interrupted runs that a failure of this one would undo too, by manifest.
func findInterrupted(ctx context.Context, tx *transaction) map[string]*rollback.Interrupted {
	all := map[string]*rollback.Interrupted{}
	for _, m := range tx.compared.Plan.Manifests {
		if !followsInterruptedApply(m) {
			continue
		}
		found, err := tx.compared.findUndeployed(ctx, m, tx.journal.Histories()[m.Name])
		if err != nil && ctx.Err() == nil {
			tx.remarks.Add(plan.Warning(plan.TypeRollback,
				"manifest %s: --atomic can't undo the writes of the interrupted run before this one: %v",
				m.Name, err).In(m.Name))
		}
		if found != nil {
			all[m.Name] = found
		}
	}
	return all
}

// findUndeployed returns the interrupted runs before the current revision, unless their result is complete and ready.
func (compared *objectPlan) findUndeployed(
	ctx context.Context, m plan.Manifest, w *history.Writer,
) (*rollback.Interrupted, error) {
	if w == nil {
		return nil, errors.New("the history is unavailable")
	}
	found, err := rollback.FindInterrupted(w.History(), w.Number(), isApply)
	if err != nil {
		return nil, err
	}
	if found == nil || len(found.Changed) == 0 {
		return nil, nil
	}
	found.Live, err = compared.conn.readLive(ctx, found.ToRead())
	if err != nil {
		return nil, err
	}
	for _, live := range found.Live {
		if live.Err != nil {
			return nil, live.Err
		}
	}
	isDeployed, err := compared.isDeployed(ctx, m, found)
	if err != nil {
		return nil, err
	}
	if isDeployed {
		return nil, nil
	}
	return found, nil
}

// isDeployed reports whether an interrupted run has written all its objects, and they are ready now.
func (compared *objectPlan) isDeployed(ctx context.Context, m plan.Manifest, earlier *rollback.Interrupted) (bool, error) {
	wanted, isComplete := earlier.ListLastObjects(compared.Plan, compared.set.hasher.Key)
	if !isComplete {
		return false, nil
	}
	input := planner.Input{
		Manifest:         m.Name,
		Record:           m.Record,
		Objects:          wanted.Objects,
		Hidden:           wanted.MaskRules(),
		DefaultNamespace: m.DefaultNamespace,
	}
	again, err := compared.compareAgain(ctx, input)
	if err != nil {
		return false, err
	}
	differs := func(o *plan.Object) bool {
		return o.Op != plan.OpNone && o.Op != plan.OpSkip && !o.IsRemovedFromFiles()
	}
	return !slices.ContainsFunc(again.Objects, differs) && !again.HasUnready(), nil
}
