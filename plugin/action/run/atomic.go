package run

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// undo is the rollback of --atomic. It returns to the start of an apply, under the locks and in the revisions of
// that apply.
type undo struct {
	writer  *writer
	tx      *transaction
	conn    *connection
	applied *objectPlan
	// before has the records from before the apply.
	before    map[string]*state.Record
	charts    releases.Set
	takeovers []releases.Takeover
	describe  describer
	// interrupted has the earlier runs that are undone too, by manifest.
	interrupted map[string]*rollback.Interrupted
	// hooks has the changes that hooks may make to live ConfigMaps and Secrets, and liveHooks has those objects.
	hooks     []rollback.HookChange
	liveHooks map[object.Ref]map[string]any
}

// prepareUndo must be called before the first write of the apply.
func prepareUndo(ctx context.Context, w *writer, tx *transaction, p *ReleasePlan, describe describer) *undo {
	u := &undo{
		writer:      w,
		tx:          tx,
		conn:        p.files.conn,
		applied:     p.compared,
		before:      tx.records,
		charts:      p.files.releases(),
		takeovers:   p.takeovers,
		describe:    describe,
		interrupted: findInterrupted(ctx, tx),
	}
	u.readHooks(ctx)
	return u
}

// rollBack returns the failure of the apply, with the result of its rollback.
func (u *undo) rollBack(ctx context.Context, runErr error) error {
	p := u.applied
	outcome := u.tx.outcome
	hasWrites := len(outcome.FindWritten())+len(u.interrupted)+len(u.listHookChanges()) > 0
	switch {
	case outcome.Verdict == apply.VerdictInterrupted || ctx.Err() != nil:
		return fmt.Errorf("%w\nthe changes were kept, because --atomic doesn't roll back an interrupted run", runErr)
	case !hasWrites && len(outcome.Hooks) > 0:
		return fmt.Errorf("%w\nonly hooks have run, and --atomic can't undo their work: %s", runErr, wording.List(outcome.Hooks, maxRefusals))
	case !hasWrites:
		return fmt.Errorf("%w\nno object has changed, so there is nothing to roll back", runErr)
	}
	start := u.describeFailedRun().FindStart()
	err := u.write(ctx, start)
	if ctx.Err() != nil {
		err = fmt.Errorf("%w\nthe rollback was interrupted, so some objects keep the changes of the run. diff shows the others", runErr)
		return &host.Error{Ending: host.Interrupted, Err: err}
	}
	start.Report(u.tx.remarks)
	p.noteOutliving(start.Outliving, u.tx.remarks)
	u.noteUnfinishedTakeovers()
	if err == nil && slices.ContainsFunc(p.Plan.Manifests, u.keepsInterruptedRollback) {
		return failWith("%w\nthe objects are as before this run, but the rollback of an earlier run was interrupted: see above", runErr)
	}
	return describeRollback(runErr, err, start)
}

// noteUnfinishedTakeovers names the way back to Helm. A rollback restores the values of fields, but not their owners.
func (u *undo) noteUnfinishedTakeovers() {
	written := u.tx.outcome.FindWritten()
	for _, t := range u.takeovers {
		if !t.ConflictsWithHelm(written) {
			continue
		}
		command := u.conn.targets[t.Manifest].Command("state forget", "--keep-objects", "--hand-over", "helm")
		u.tx.remarks.Add(plan.Note(plan.TypeHelmRelease,
			"Helm still lists release %s, but helm upgrade now conflicts with the fields of manifest %s. "+
				"Apply again to finish the takeover. To hand the manifest back to Helm, run: %s",
			t.Name, t.Manifest, command).In(t.Manifest))
	}
}

func (u *undo) describeFailedRun() rollback.FailedRun {
	p := u.applied
	failed := rollback.FailedRun{
		Plan:        p.Plan,
		Written:     u.tx.outcome.FindWritten(),
		Undone:      map[object.Ref]bool{},
		Interrupted: u.interrupted,
		Before:      u.before,
		FromHelm:    map[object.Ref]state.Entry{},
		Hasher:      p.set.newHasherForUndo(),

		Hooks:         u.tx.outcome.Hooks,
		HookChanges:   u.listHookChanges(),
		HookSnapshots: u.liveHooks,
	}
	for _, o := range u.tx.outcome.Objects {
		failed.Undone[o.Ref] = o.IsUndone
	}
	for _, t := range u.takeovers {
		_, entries := t.Revision(failed.Hasher)
		for _, e := range entries {
			failed.FromHelm[e.Key.Ref()] = e
		}
	}
	return failed
}

// write has all steps of the rollback. It adds the changes that stay to start.
func (u *undo) write(ctx context.Context, start *rollback.Start) error {
	// Mark the records, so that a killed rollback is known.
	for name, session := range u.tx.held {
		for _, e := range start.LeftAlone[name] {
			session.Applied(e)
		}
	}
	if err := u.saveResult(ctx, state.ResultInterrupted); err != nil {
		return err
	}

	// Plan and write the earlier objects.
	p, err := u.plan(ctx, start)
	if err != nil {
		return err
	}
	outcome, err := u.writeObjects(ctx, p.compared)
	if err != nil {
		return err
	}

	// Compare them with the cluster again, and record the result.
	remaining, err := p.compared.findRemaining(ctx, u.tx.held)
	start.Lost = slices.Concat(start.Lost, listKept(outcome), remaining)
	if ctx.Err() == nil {
		isProven := err == nil && len(remaining) == 0
		err = errors.Join(err, u.saveResult(ctx, judgeUndo(outcome, isProven)))
	}
	if err != nil {
		return err
	}
	if err := explainUndoFailure(p.compared.Plan, outcome); err != nil {
		return err
	}
	return u.deleteNewRecords(ctx, start.Outliving)
}

// plan plans the rollback to the start of the apply.
func (u *undo) plan(ctx context.Context, start *rollback.Start) (*restorePlan, error) {
	applied := u.applied
	restorer := applied.newRestorePlanner()
	for _, m := range applied.Plan.Manifests {
		if u.tx.held[m.Name] == nil {
			continue // the apply didn't write it
		}
		rec, err := u.conn.store.Read(ctx, m.Record.Address())
		if err != nil {
			return nil, err
		}
		rec.Siblings = m.Record.Siblings
		restorer.addManifest(m, rec)
		if u.interrupted[m.Name] != nil {
			restorer.keepers = append(restorer.keepers, u.tx.keepers[m.Name])
		}
	}
	p, err := restorer.planToStart(ctx, u.conn, start)
	if err != nil {
		return nil, err
	}
	u.tx.remarks.Add(p.compared.set.remarks.Notes()...)
	return p, nil
}

func (u *undo) writeObjects(ctx context.Context, compared *objectPlan) (apply.Result, error) {
	graph, err := order.ForPlan(compared.Plan.Objects, compared.set.rules)
	if err != nil {
		return apply.Result{}, err
	}
	executor := u.writer.newUndoExecutor(u.tx, compared)
	executor.EarlierMetadata = map[string]state.Metadata{}
	for name := range u.tx.held {
		executor.EarlierMetadata[name] = u.before[name].Metadata
	}
	outcome, err := u.writer.runExecutor(ctx, executor, compared, graph)
	if err != nil {
		return outcome, err
	}
	u.writer.observer.Ended(Phase{Plan: u.applied.Plan, Counts: outcome.Counts})
	return outcome, nil
}

// saveResult writes a result into the records, with the options of the run before the apply.
func (u *undo) saveResult(ctx context.Context, result string) error {
	var failed []error
	for _, m := range u.applied.Plan.Manifests {
		session := u.tx.held[m.Name]
		if session == nil {
			continue
		}
		session.Describe(restoreRunInfo(u.describe(m), u.before[m.Name], result))
		if !u.keepsInterruptedRollback(m) { // otherwise its objects still have two versions
			failed = append(failed, session.Save(ctx, false, state.Metadata{}))
		}
	}
	return errors.Join(failed...)
}

// restoreRunInfo describes a record as it was before an apply. A new record keeps the facts of the apply, since it may
// keep some objects, and the next run must find it.
func restoreRunInfo(applied journal.Intent, before *state.Record, result string) state.RunInfo {
	info := applied.Record
	info.Result = result
	info.PlanDigest = ""
	info.DeleteHooks = append([]state.ReleaseHooks{}, before.DeleteHooks...)
	renderings := state.KeepCommonHooks(before.Renderings, applied.Revision.Settings.Renderings)
	info.Renderings = append([]state.Rendering{}, renderings...)
	if before.Exists {
		info.DefaultNamespace = before.DefaultNamespace
		info.FieldManager = before.FieldManager
		info.Source = before.Source
		info.Repository = before.Repository
		info.NamespaceOrigin = before.NamespaceOrigin
	}
	return info
}

// keepsInterruptedRollback reports whether the rollback of an earlier run didn't end, and this one can't finish it.
func (u *undo) keepsInterruptedRollback(m plan.Manifest) bool {
	return m.Record != nil && m.Record.LastRun.Result == state.ResultInterrupted && u.interrupted[m.Name] == nil
}

// deleteNewRecords deletes the records that the undone runs have created, if they only have objects that outlive them.
func (u *undo) deleteNewRecords(ctx context.Context, outliving []plan.Leftover) error {
	var created []string
	for name, session := range u.tx.held {
		earlier := u.interrupted[name]
		isFromInterrupted := earlier != nil && len(earlier.Before.Entries) == 0
		if u.before[name].Exists && !isFromInterrupted {
			continue
		}
		u.conn.forgetOutliving(name, session, outliving)
		created = append(created, name)
	}
	_, _, err := u.tx.journal.DeleteRecords(ctx, created)
	return err
}
