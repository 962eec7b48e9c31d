package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// undo rolls back a failed atomic run. It returns the failure with the result of the rollback.
func (r *Run) undo(ctx context.Context, held locks, runErr error) error {
	written := findWrittenObjects(r.outcome)
	switch {
	case r.outcome.Verdict == apply.VerdictInterrupted || ctx.Err() != nil:
		return fmt.Errorf("%w\nthe changes were kept, because --atomic doesn't roll back an interrupted run", runErr)
	case len(written)+len(r.interrupted) == 0 && len(r.planned.releases().ListHookObjects(r.planned.Plan)) > 0:
		return fmt.Errorf("%w\nonly hooks may have run, and --atomic can't undo their work", runErr)
	case len(written)+len(r.interrupted) == 0:
		return fmt.Errorf("%w\nnothing was written, so there is nothing to roll back", runErr)
	}
	back := r.describeFailedRun(ctx, written).Rollback()
	r.announceUndo(back)
	err := r.applyRollback(ctx, held, &back)
	if ctx.Err() != nil {
		return &host.Error{
			Ending: host.Interrupted,
			Err:    fmt.Errorf("%w\nthe rollback was interrupted, so some objects keep the changes of the run. diff shows the others", runErr),
		}
	}
	for _, l := range back.Lost {
		r.result.AddWarning("not rolled back: %s", l)
	}
	r.noteOutliving(back.Outliving)
	switch {
	case err == nil && slices.ContainsFunc(r.planned.Plan.Manifests, r.keepsInterruptedRollback):
		return &host.Error{
			Ending: host.Failed,
			Err:    fmt.Errorf("%w\nthe objects are as before this run, but the rollback of an earlier run was interrupted: see above", runErr),
		}
	case err == nil && len(back.Lost) == 0 && len(back.LeftAlone) > 0:
		return fmt.Errorf("%w\nthe other changes of the run were rolled back", runErr)
	}
	return describeRollback(runErr, err, len(back.Lost) == 0)
}

func (r *Run) describeFailedRun(ctx context.Context, written map[object.Ref]bool) rollback.Run {
	p := r.planned
	failed := rollback.Run{
		Plan:        p.Plan,
		Written:     written,
		Undone:      map[object.Ref]bool{},
		Interrupted: r.interrupted,
		Earlier:     map[string]mask.Originals{},
		Before:      p.records,
		Hasher:      p.hasher,
	}
	for _, o := range r.outcome.Objects {
		failed.Undone[o.Ref] = o.IsUndone
	}
	for name := range r.interrupted {
		for namespace, values := range p.readEarlierValues(ctx, name, r.secretNamespaces[name], &r.result.Remarks) {
			maps.Copy(values, failed.Earlier[namespace])
			failed.Earlier[namespace] = values
		}
	}
	return failed
}

// announceUndo notes where a rollback does more or less than usual.
func (r *Run) announceUndo(back rollback.Rollback) {
	for _, name := range slices.Sorted(maps.Keys(r.interrupted)) {
		r.result.AddNote("manifest %s: the rollback also undoes revision %d, which was interrupted",
			name, r.interrupted[name].Revision.Number)
	}
	for _, ref := range back.Unready {
		r.result.AddNote("%s was not ready before the run either, so the rollback doesn't wait for it", ref)
	}
	for _, name := range slices.Sorted(maps.Keys(back.LeftAlone)) {
		for _, e := range back.LeftAlone[name] {
			r.result.AddNote("%s stays as the other user has left it", e.Key.Ref())
		}
	}
}

// describeRollback adds the result of a rollback to the failure of the run.
func describeRollback(runErr, err error, complete bool) error {
	var unready *unreadyError
	switch {
	case errors.As(err, &unready) && complete:
		return &host.Error{
			Ending: host.Failed,
			Err:    fmt.Errorf("%w\nall changes of the run were rolled back: %w", runErr, err),
		}
	case err != nil:
		return &host.Error{
			Ending: host.Failed,
			Err:    fmt.Errorf("%w\nthe run could not be rolled back completely: %w", runErr, err),
		}
	case !complete:
		return &host.Error{
			Ending: host.Failed,
			Err:    fmt.Errorf("%w\nthe run could not be rolled back completely: see above", runErr),
		}
	}
	return fmt.Errorf("%w\nall changes of the run were rolled back", runErr)
}

// applyRollback plans and applies a rollback, and deletes the records that the run has created.
func (r *Run) applyRollback(ctx context.Context, held locks, back *rollback.Rollback) error {
	before := r.restoreMetadata(held, state.ResultInterrupted) // until its end is saved
	for name, session := range held {
		for _, e := range back.LeftAlone[name] {
			session.Applied(e)
		}
	}
	if err := r.saveResult(ctx, held); err != nil {
		return err
	}
	planned, err := r.planRollback(ctx, held, back)
	if err != nil {
		return err
	}
	graph, err := order.ForPlan(planned.Plan.Objects, planned.rules)
	if err != nil {
		return err
	}
	executor := r.executor(planned, held)
	executor.Policy = newUndoPolicy(executor.Policy)
	executor.Undoes = before
	result, err := r.runExecutor(ctx, executor, planned.Plan, graph)
	if err != nil {
		return err
	}
	for _, o := range result.Objects {
		if o.Outcome == apply.OutcomeKept {
			back.Lost = append(back.Lost, rollback.Lost{Ref: o.Ref, Reason: o.Reason})
		}
	}
	r.observer.Ended(Phase{Plan: r.planned.Plan, Counts: result.Counts})
	remaining, err := planned.findRemaining(ctx, held)
	back.Lost = append(back.Lost, remaining...)
	if err = errors.Join(err, r.saveRollbackResult(ctx, held, result, err == nil && len(remaining) == 0)); err != nil {
		return err
	}
	runErr := judgeOutcome(result)
	if refusalErr := refusalError(planned.Plan); refusalErr != nil {
		return errors.Join(runErr, errors.New(refusalErr.Error())) // the user hasn't seen this plan
	}
	if err := ignoreUnready(result, runErr); err != nil {
		return err
	}
	return r.deleteNewRecords(ctx, held, back.Outliving)
}

// planRollback compares the recorded objects from before the run with the live ones. The plan only
// contains objects that the run has written.
func (r *Run) planRollback(ctx context.Context, held locks, back *rollback.Rollback) (*Planned, error) {
	p := *r.planned.Prepared
	p.results = nil
	p.inputs = nil
	p.failed = nil
	p.records = maps.Clone(p.records)
	p.takeovers = nil
	p.hasher = back.Hasher(p.hasher.Hide)
	p.hasher.Secrets = r.planned.hasher.Secrets
	for _, m := range r.planned.Plan.Manifests {
		if held[m.Name] == nil {
			continue // the run didn't write it
		}
		rec, err := p.store.Read(ctx, m.Record.Address())
		if err != nil {
			return nil, err
		}
		rec.Siblings = m.Record.Siblings
		p.addRecorded(rec, planner.Input{
			Manifest:         m.Name,
			Objects:          back.ByManifest[m.Name],
			Kept:             back.ListUntouchedWorkloads(rec),
			Hidden:           back.MaskRules(),
			DefaultNamespace: m.DefaultNamespace,
		})
	}
	policy := newRestoringPolicy(r.options.Plan)
	policy.Prune = true
	planned, err := p.plan(ctx, policy)
	if err != nil {
		return nil, err
	}
	back.Restrict(planned.Plan)
	return planned, nil
}

// restoreMetadata restores the options of the previous run in the records. It returns the other
// metadata, which the executor writes at the end.
func (r *Run) restoreMetadata(held locks, result string) map[string]state.Metadata {
	out := map[string]state.Metadata{}
	for _, m := range r.planned.Plan.Manifests {
		session := held[m.Name]
		if session == nil {
			continue
		}
		before := r.planned.records[m.Name]
		info := r.describeRecord(m) // a new record may keep some objects, and the next run must find it
		info.Result = result
		info.PlanDigest = ""
		info.DeleteHooks = append([]state.ReleaseHooks{}, before.DeleteHooks...)
		info.Renderings = append([]state.Rendering{}, state.KeepCommonHooks(before.Renderings, r.planned.releases().Renderings(m.Name))...)
		if before.Exists {
			info.DefaultNamespace = before.DefaultNamespace
			info.FieldManager = before.FieldManager
			info.Source = before.Source
		}
		session.Describe(info)
		out[m.Name] = before.Metadata
	}
	return out
}

// saveRollbackResult records the end of a rollback that wasn't interrupted.
func (r *Run) saveRollbackResult(ctx context.Context, held locks, result apply.Result, isProven bool) error {
	if ctx.Err() != nil {
		return nil
	}
	text := state.ResultUndone
	if !isProven || (ignoreUnready(result, nil) == nil && result.Verdict != apply.VerdictDone) {
		text = state.ResultFailed
	}
	r.restoreMetadata(held, text)
	return r.saveResult(ctx, held)
}

// saveResult writes the result of the run into its records.
func (r *Run) saveResult(ctx context.Context, held locks) error {
	var failed []error
	for _, m := range r.planned.Plan.Manifests {
		session := held[m.Name]
		if session != nil && !r.keepsInterruptedRollback(m) { // otherwise its objects still have two versions
			failed = append(failed, session.Save(ctx, false, state.Metadata{}))
		}
	}
	return errors.Join(failed...)
}

// keepsInterruptedRollback reports whether the rollback of an earlier run didn't end, and this one can't finish it.
func (r *Run) keepsInterruptedRollback(m plan.Manifest) bool {
	return m.Record != nil && m.Record.LastRun.Result == state.ResultInterrupted && r.interrupted[m.Name] == nil
}

// unreadyError lists objects that were rolled back, but aren't ready again.
type unreadyError struct{ refs []string }

// Error names the objects.
func (e *unreadyError) Error() string {
	return "no longer ready: " + strings.Join(e.refs, ", ")
}

// ignoreUnready replaces the failure of a rollback by an *unreadyError if everything was written,
// but some objects aren't ready.
func ignoreUnready(result apply.Result, runErr error) error {
	if result.Verdict != apply.VerdictFailed {
		return runErr
	}
	unready := &unreadyError{}
	for _, o := range result.Objects {
		switch {
		case o.Unready:
			unready.refs = append(unready.refs, o.Ref.String())
		case o.Outcome != apply.OutcomeApplied && o.Outcome != apply.OutcomeUnchanged && o.Outcome != apply.OutcomeDeleted:
			return runErr
		}
	}
	if len(unready.refs) == 0 {
		return runErr
	}
	return unready
}

// deleteNewRecords deletes the records that the undone runs have created, if they only have objects that outlive them.
func (r *Run) deleteNewRecords(ctx context.Context, held locks, outliving []plan.Leftover) error {
	for name, session := range held {
		earlier := r.interrupted[name]
		if r.planned.records[name].Exists && (earlier == nil || len(earlier.Before.Entries) > 0) {
			continue
		}
		r.forgetOutliving(name, session, outliving)
		_, err := r.deleteRecord(ctx, name, session)
		if err != nil && !errors.Is(err, state.ErrRecordNotEmpty) {
			return err
		}
	}
	return nil
}
