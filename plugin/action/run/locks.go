package run

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records/edit"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// locks are the locked records of a run, by manifest.
type locks map[string]*state.Session

// replanner returns the pending run that replaces an outdated one.
type replanner func(ctx context.Context, w *writer, changed *records.ChangedError) (*pendingRun, error)

// lock locks the records of a pending run. If another run has changed one of them since the plan was made, it plans
// again while it holds the locks. Call unlock even after an error.
func (w *writer) lock(ctx context.Context, p *pendingRun, planAgain replanner) error {
	w.finishKilledMoves(ctx, p.conn.lookup, p.listToLock())
	for tries := 0; ; tries++ {
		err := w.lockAll(ctx, p.conn, p.listToLock())
		changed, hasChanged := errors.AsType[*records.ChangedError](err)
		if !hasChanged || tries > 2*len(p.Plan().Manifests) {
			return err
		}
		if !changed.IsExpected {
			w.observer.Replanning(changed.Manifest)
		}
		p, err = planAgain(ctx, w, changed)
		if err != nil {
			return err
		}
	}
}

// unlock releases all locks, even if ctx was cancelled. A second call does nothing.
func (w *writer) unlock(ctx context.Context) {
	w.held.release(ctx, &w.result.Findings)
	w.held = locks{}
}

// finishKilledMoves completes the renames and migrations of the records that the run is going to write.
func (w *writer) finishKilledMoves(ctx context.Context, lookup *records.Lookup, manifests []plan.Manifest) {
	for _, m := range manifests {
		if m.Record.OldCopy == nil {
			continue
		}
		if err := edit.FinishMove(ctx, lookup, m.Record); err != nil {
			w.result.Findings.Add(plan.Warning(plan.TypeLock, "%v", err))
		}
	}
}

// lockAll locks the records of sorted manifests. It returns a *ChangedError if one has changed since the plan was made.
func (w *writer) lockAll(ctx context.Context, conn *connection, manifests []plan.Manifest) error {
	if len(manifests) == 0 {
		return nil
	}
	w.askForUsername(ctx, conn.client)
	conn.store.MayInterrupt = w.mayInterrupt
	if err := w.lockRecords(ctx, conn, manifests...); err != nil {
		return err
	}
	if changed := w.held.findChange(manifests); changed != nil {
		return changed
	}
	return checkStillNew(ctx, conn.store, manifests)
}

// findChange returns nil if the locked records are those of the plan. It prefers a change that isn't expected.
func (l locks) findChange(manifests []plan.Manifest) (changed *records.ChangedError) {
	for _, m := range manifests {
		now := l[m.Name].Record()
		if now.HasChangedSince(m.Record) && (changed == nil || changed.IsExpected) {
			changed = &records.ChangedError{Manifest: m.Name, IsExpected: journal.IsExpectedChange(m.Record, now)}
		}
	}
	return changed
}

// lockRecords takes the locks of sorted manifests, unless the writer holds them. A second plan may need a further
// lock. The writer then first releases the later ones, since the holder of that lock may be waiting for them.
func (w *writer) lockRecords(ctx context.Context, conn *connection, manifests ...plan.Manifest) error {
	first := slices.IndexFunc(manifests, w.held.lacks)
	if first < 0 {
		return nil
	}
	missing := manifests[first:]
	w.held.cutFrom(missing[0].Name).release(ctx, &w.result.Findings)
	var planned []state.PlannedRecord
	for _, m := range missing {
		planned = append(planned, state.PlannedRecord{Record: m.Record, Labels: conn.findOwnLabels(m.Record)})
	}
	sessions, err := conn.store.BeginRun(ctx, planned, w.options.Operation)
	if taken, isTaken := errors.AsType[*state.NameTakenError](err); isTaken {
		return &records.ChangedError{Manifest: taken.Manifest, IsExpected: true}
	}
	if err != nil {
		return err
	}
	for i, m := range missing {
		w.held[m.Name] = sessions[i]
	}
	return nil
}

// lacks is also true if another run has moved the record, or has taken its name.
func (l locks) lacks(m plan.Manifest) bool {
	session, isHeld := l[m.Name]
	return !isHeld || session.Record().Address() != m.Record.Address()
}

// cutFrom removes and returns the locks of a manifest and of all later ones.
func (l locks) cutFrom(manifest string) locks {
	later := locks{}
	for name, session := range l {
		if name >= manifest {
			later[name] = session
			delete(l, name)
		}
	}
	return later
}

// checkStillNew looks for the new records of an environment again. Another run may have stored one under
// another name, which has another lock.
func checkStillNew(ctx context.Context, store *state.Store, manifests []plan.Manifest) error {
	reader := store.NewReader()
	return cluster.ForEach(manifests, func(_ int, m plan.Manifest) error {
		if m.Record.Exists || m.Record.Qualifier == "" {
			return nil
		}
		rec, err := reader.Find(ctx, m.Name, m.Record.Qualifier)
		if err != nil {
			return err
		}
		if rec.Exists {
			return &records.ChangedError{Manifest: m.Name}
		}
		return nil
	})
}

// hasShownChanges reports whether a second plan only has changes that the user has seen.
func hasShownChanges(shown, next *plan.Plan, changed *records.ChangedError) bool {
	return !hasWork(next) || plan.Same(shown, next) || (changed.IsExpected && shown.Covers(next))
}

// acceptSecondPlan returns nil if the run may continue with a second plan. The user must confirm changes that
// weren't shown, so the run ends. Only runs without confirmation show the new plan and continue.
func (w *writer) acceptSecondPlan(
	ctx context.Context, next *pendingRun, changed *records.ChangedError, wasShown bool,
) error {
	isShown := wasShown
	if !wasShown && w.options.Agreed && !next.IsForbidden() {
		if err := w.observer.Replanned(ctx, next.Review()); err != nil {
			return err
		}
		isShown = true
	}
	err := next.Obstacle()
	switch {
	case isShown:
		return err
	case err != nil:
		return host.KeepDetails(err)
	}
	return changed
}

// replaceProposal is the second plan of a run that was planned from its records. planAgain must set *p. The run ends if
// another run has destroyed a record, so that the same words now mean another one. It returns the first plan.
func replaceProposal(
	ctx context.Context, p *pendingRun, planAgain func(context.Context) error, changed *records.ChangedError,
) (*plan.Plan, error) {
	first := *p
	if err := planAgain(ctx); err != nil {
		return nil, err
	}
	if !p.conn.targets.hasSameRecords(first.conn.targets) {
		return nil, changed
	}
	return first.Plan(), p.reviewAgain(ctx, first)
}

// expectWrites tells the records which of their objects a plan restarts or creates again. It may create a deleted
// current holder again.
func (l locks) expectWrites(p *plan.Plan, waits bool) {
	for _, o := range p.Objects {
		session := l[o.Manifest]
		mayReturn := o.Op == plan.OpDelete && o.Handover.IsCurrentHolder
		if session != nil && (o.Op == plan.OpCreate || o.Op == plan.OpReplace || mayReturn) {
			session.ExpectNewUID(o.Ref)
		}
		if session != nil && o.Restart.Due > 0 {
			session.ExpectRestart(string(o.UID), o.Restart.Due, waits && !o.Strategy.NoWait)
		}
	}
}

// sessions returns the locked records for package apply.
func (l locks) sessions() map[string]apply.Session {
	out := make(map[string]apply.Session, len(l))
	for name, session := range l {
		out[name] = session
	}
	return out
}

// release unlocks the records, even if ctx was cancelled.
func (l locks) release(ctx context.Context, remarks *plan.Findings) {
	ctx, cancel := cluster.NewCleanupContext(ctx)
	defer cancel()
	names := slices.Sorted(maps.Keys(l))
	failed := cluster.TryEach(names, func(_ int, name string) error { return l[name].End(ctx) })
	for i, name := range names {
		for _, n := range l[name].Notes() {
			remarks.Add(plan.Note(plan.TypeLock, "manifest %s: %s", name, n).In(name))
		}
		if err := failed[i]; err != nil {
			remarks.Add(plan.Warning(plan.TypeLock, "%s", err))
		}
	}
}
