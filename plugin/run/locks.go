package run

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// locks are the locked records of a run, by manifest.
type locks map[string]*state.Session

// lock locks the records that the run writes. If another run has changed one of them since the plan
// was made, it plans again and keeps the locks that it already has. So no other run can interfere
// twice. It returns the locks even with an error.
func (r *Run) lock(ctx context.Context) (locks, error) {
	held := locks{}
	for tries := 0; ; tries++ {
		err := r.lockAll(ctx, held)
		var changed *changedRecordError
		if !errors.As(err, &changed) || tries > 2*len(r.planned.Plan.Manifests) {
			return held, err
		}
		if err := r.planAgain(ctx, changed); err != nil {
			return held, err
		}
	}
}

// lockAll locks the records in the order of their names, so that two runs can't block each other.
// It returns a *changedRecordError if a record has changed since the plan was made.
func (r *Run) lockAll(ctx context.Context, held locks) error {
	manifests := r.manifestsToLock()
	names := make([]string, 0, len(manifests))
	for _, m := range manifests {
		names = append(names, m.Record.Address().Name())
	}
	store := r.planned.store
	store.Expect(names...)
	for _, m := range manifests {
		if s := held[m.Name]; s != nil && s.Record().Address() != m.Record.Address() { // another run has moved it, or taken its name
			locks{m.Name: s}.release(ctx, r.host)
			delete(held, m.Name)
		}
		if held[m.Name] == nil {
			s, err := store.Begin(ctx, m.Record.Address(), r.options.Operation)
			if err != nil {
				return err
			}
			held[m.Name] = s
		}
		if held[m.Name].Record().Revision() != m.Record.Revision() {
			return &changedRecordError{manifest: m.Name, isExpected: isExpectedChange(m.Record, held[m.Name].Record())}
		}
	}
	return r.checkStillNew(ctx, manifests)
}

// checkStillNew looks for the new records of an environment again. Another run may have stored one under
// another name, which has another lock.
func (r *Run) checkStillNew(ctx context.Context, manifests []plan.Manifest) error {
	reader := r.planned.store.NewReader()
	for _, m := range manifests {
		if m.Record.Exists || m.Record.Environment == "" {
			continue
		}
		if rec, err := reader.Find(ctx, m.Name, m.Record.Environment); err != nil || rec.Exists {
			return cmp.Or[error](err, &changedRecordError{manifest: m.Name})
		}
	}
	return nil
}

// manifestsToLock returns the manifests with a changed object or record, sorted by name. Destroy
// locks all manifests, since it deletes their records.
func (r *Run) manifestsToLock() []plan.Manifest {
	written := r.findWrittenManifests()
	out := slices.Clone(r.planned.Plan.Manifests)
	out = slices.DeleteFunc(out, func(m plan.Manifest) bool { return !written[m.Name] && m.Repair == "" && !r.removesRecord(m) })
	slices.SortFunc(out, func(a, b plan.Manifest) int { return strings.Compare(a.Name, b.Name) })
	return out
}

// findWrittenManifests returns the manifests of the objects that the run writes.
func (r *Run) findWrittenManifests() map[string]bool {
	written := map[string]bool{}
	for _, o := range r.planned.Plan.Objects {
		written[o.Manifest] = written[o.Manifest] || o.Op.Writes()
	}
	return written
}

// isExpectedChange reports whether a record only has a new revision because of another environment, or
// because this run has finished its migration.
func isExpectedChange(planned, now *state.Record) bool {
	return planned.HasOldCopy || len(now.Neighbours()) > 0 && now.LastRun.Time.Equal(planned.LastRun.Time) && now.LastRun.Revision == planned.LastRun.Revision
}

// planAgain replaces an outdated plan. If the changes differ, the user must confirm them, so the
// run ends. Only runs without confirmation show the new plan and continue.
func (r *Run) planAgain(ctx context.Context, changed *changedRecordError) error {
	if !changed.isExpected {
		r.host.Say("Another run has changed the record of manifest %s: comparing again.", changed.manifest)
	}
	shown := r.planned.Plan
	next, err := r.planWithEffects(ctx)
	if err != nil {
		return err
	}
	r.planned = next
	switch reason := cmp.Or(next.unrestorable, next.refuseFindings(), unwritableError(next.Plan, false)); {
	case reason != nil:
		return reason
	case !hasWork(next.Plan), plan.Same(shown, next.Plan), changed.isExpected && shown.Covers(next.Plan):
		return nil
	case r.options.Saved != nil:
		return r.options.Saved.outdatedError([]string{"another run changed the record, so the planned changes differ"})
	case !r.options.Agreed:
		return changed
	case changed.isExpected:
		r.host.Say("The plan of manifest %s has changed since it was shown.", changed.manifest)
	}
	return r.display.ShowPlan(ctx, next.Plan)
}

// describe adds the known facts about the run to the locked records. restores is the target of a
// rollback, or nil.
func (l locks) describe(p *Planned, planDigest string, restores *history.Revision) {
	for _, m := range p.Plan.Manifests {
		session := l[m.Name]
		if session == nil {
			continue
		}
		info := state.RunInfo{
			DefaultNamespace: p.namespaceToRecord(m), FieldManager: p.result.Planner.Policy.FieldManager, PlanDigest: planDigest,
			Project: p.loaded.project(), DeleteHooks: p.releases().HooksToRecord(p.Plan, m.Name),
		}
		switch {
		case p.Plan.Partial(m.Name):
			info.Result = state.ResultPartial
		case restores != nil:
			info.Renderings, info.DeleteHooks = restores.Settings.Renderings, restoreDeleteHooks(*restores, m.Record, p.Plan)
		default:
			info.Renderings = p.releases().Renderings(m.Name)
		}
		session.Describe(info)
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

const (
	// unlockTimeout limits the time to release the locks, and interruptedUnlockTimeout does so
	// after an interrupt. Locks also expire soon.
	unlockTimeout            = time.Minute
	interruptedUnlockTimeout = 3 * time.Second
)

// newCleanupContext returns a context for the last requests of a run, even if ctx was cancelled.
func newCleanupContext(ctx context.Context) (context.Context, context.CancelFunc) {
	limit := unlockTimeout
	if ctx.Err() != nil {
		limit = interruptedUnlockTimeout
	}
	return context.WithTimeout(context.WithoutCancel(ctx), limit)
}

// release unlocks the records, even if ctx was cancelled.
func (l locks) release(ctx context.Context, h *Host) {
	ctx, cancel := newCleanupContext(ctx)
	defer cancel()
	for name, session := range l {
		for _, n := range session.Notes() {
			h.Note("manifest %s: %s", name, n)
		}
		if err := session.End(ctx); err != nil {
			h.Warn("%s", err)
		}
	}
}

// Rewrite changes a record under its lock, without a run. It saves the record even if change
// returns an error, since a part of the change may have succeeded. It deletes a record without
// entries.
func (k *Lookup) Rewrite(ctx context.Context, rec *state.Record, operation string, change func(s *state.Session) error) error {
	h, store := k.host, k.Store
	s, err := store.Begin(ctx, rec.Address(), operation)
	if err != nil {
		return err
	}
	defer locks{rec.Manifest: s}.release(ctx, h)
	if s.Record().Revision() != rec.Revision() {
		return &changedRecordError{manifest: rec.Manifest}
	}
	last := rec.LastRun // the record keeps its commit, and so the mark for it
	s.SetOrigin(state.Origin{Commit: rec.GitCommitHash, Uncommitted: last.Uncommitted && last.Commit == rec.GitCommitHash, RecordOnly: true})
	changeErr := change(s)
	h.followRecord(context.WithoutCancel(ctx), store, s) // first, since only a record leads to its history
	if err := s.Save(context.WithoutCancel(ctx), true, rec.Metadata); err != nil {
		return errors.Join(changeErr, err)
	}
	if changeErr != nil {
		return changeErr
	}
	err = s.Delete(ctx)
	switch {
	case errors.Is(err, state.ErrRecordNotEmpty):
		h.Say("Saved the record of manifest %s.", rec.Manifest)
		return nil
	case err == nil:
		h.Say("Removed the record of manifest %s, because it lists no more objects.", rec.Manifest)
	}
	return err
}
