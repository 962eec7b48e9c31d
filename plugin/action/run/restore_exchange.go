package run

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// exchangeUndo rolls back the objects of a failed exchange or pull, while the run goes on with its other objects.
type exchangeUndo struct {
	writer  *writer
	tx      *transaction
	applied *objectPlan
	// mu lets one exchange use the run's setup at a time.
	mu sync.Mutex
}

// restore implements apply.Restore.
func (u *exchangeUndo) restore(ctx context.Context, written []*plan.Object) (lost []string, _ error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	c := u.applied
	restorer := c.newRestorePlanner()
	restorer.policy.NoWait = true
	for _, m := range c.Plan.Manifests {
		if session, isHeld := u.tx.held[m.Name]; isHeld {
			restorer.addManifest(m, m.Record.WithEntries(session.Entries()))
		}
	}
	start := u.describeFailedRun(written, restorer.hasher).FindStart()
	p, err := restorer.planToStart(ctx, c.conn, start)
	if err != nil {
		return nil, err
	}
	if err := u.write(ctx, p.compared); err != nil {
		return nil, err
	}
	for _, l := range start.Lost {
		isPlanned := slices.ContainsFunc(p.compared.Plan.Objects, func(o *plan.Object) bool { return o.Ref == l.Ref })
		if !isPlanned {
			return nil, errors.New(l.String())
		}
		lost = append(lost, l.String())
	}
	return lost, nil
}

// describeFailedRun has only the objects of the exchange. A next holder that was missing is deleted again, even if a
// record had it.
func (u *exchangeUndo) describeFailedRun(written []*plan.Object, hasher mask.Hasher) rollback.FailedRun {
	failed := rollback.FailedRun{
		Plan:    &plan.Plan{Objects: written, Manifests: u.applied.Plan.Manifests},
		Written: map[object.Ref]bool{},
		Before:  map[string]*state.Record{},
		Hasher:  hasher,
	}
	existed := map[object.Ref]bool{}
	for _, o := range written {
		failed.Written[o.Ref] = true
		existed[o.Ref] = o.Live != nil
	}
	for name, rec := range u.tx.records {
		failed.Before[name] = rec.WithEntries(slice.Filter(rec.Entries, func(e state.Entry) bool { return existed[e.Key.Ref()] }))
	}
	return failed
}

func (u *exchangeUndo) write(ctx context.Context, compared *objectPlan) error {
	graph, err := order.ForPlan(compared.Plan.Objects, compared.set.rules)
	if err != nil {
		return err
	}
	executor := u.writer.newUndoExecutor(u.tx, compared)
	executor.Policy.NoWait = true
	executor.Restore = nil
	for name, session := range executor.Sessions {
		executor.Sessions[name] = sharedSession{session}
	}
	outcome, err := executor.Run(ctx, compared.Plan, graph)
	if err != nil {
		return err
	}
	if kept := listKept(outcome); outcome.Verdict == apply.VerdictDone && len(kept) > 0 {
		return errors.New(kept[0].String())
	}
	return explainUndoFailure(compared.Plan, outcome)
}

// sharedSession leaves the last save to the run that owns the session.
type sharedSession struct{ apply.Session }

// Pending implements apply.Session.
func (sharedSession) Pending(bool) bool { return false }
