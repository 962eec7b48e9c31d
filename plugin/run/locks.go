package run

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/records"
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
		var changed *records.ChangedError
		if !errors.As(err, &changed) || tries > 2*len(r.planned.Plan.Manifests) {
			return held, err
		}
		if err := r.planAgain(ctx, changed); err != nil {
			return held, err
		}
	}
}

// lockAll locks the records in the order of their names, so that two runs can't block each other.
// It returns a *ChangedError if a record has changed since the plan was made.
func (r *Run) lockAll(ctx context.Context, held locks) error {
	manifests := r.manifestsToLock()
	names := make([]string, 0, len(manifests))
	for _, m := range manifests {
		names = append(names, m.Record.Address().Name())
	}
	if len(names) == 0 {
		return nil
	}
	r.askForUsername(ctx)
	store := r.planned.store
	store.Expect(names...)
	store.MayInterrupt = func() bool { return r.mayInterrupt(ctx) }
	for _, m := range manifests {
		s := held[m.Name]
		if s != nil && s.Record().Address() != m.Record.Address() { // another run has moved it, or taken its name
			locks{m.Name: s}.release(ctx, &r.result.Remarks)
			delete(held, m.Name)
		}
		if held[m.Name] == nil {
			s, err := store.BeginRun(ctx, m.Record, r.options.Operation)
			if err != nil {
				return err
			}
			held[m.Name] = s
		}
		if held[m.Name].Record().Revision() != m.Record.Revision() {
			return &records.ChangedError{
				Manifest:   m.Name,
				IsExpected: isExpectedChange(m.Record, held[m.Name].Record()),
			}
		}
	}
	return r.checkStillNew(ctx, manifests)
}

// checkStillNew looks for the new records of an environment again. Another run may have stored one under
// another name, which has another lock.
func (r *Run) checkStillNew(ctx context.Context, manifests []plan.Manifest) error {
	reader := r.planned.store.NewReader()
	for _, m := range manifests {
		if m.Record.Exists || m.Record.Qualifier == "" {
			continue
		}
		rec, err := reader.Find(ctx, m.Name, m.Record.Qualifier)
		if err != nil || rec.Exists {
			return cmp.Or[error](err, &records.ChangedError{Manifest: m.Name})
		}
	}
	return nil
}

// manifestsToLock returns the manifests with a changed object or record, sorted by name. Destroy
// locks all manifests, since it deletes their records.
func (r *Run) manifestsToLock() []plan.Manifest {
	written := r.findWrittenManifests()
	out := slices.Clone(r.planned.Plan.Manifests)
	out = slices.DeleteFunc(out, func(m plan.Manifest) bool {
		return !written[m.Name] &&
			m.Repair == "" &&
			!r.removesRecord(m) &&
			!r.continuesInterrupted(m) &&
			!r.queuesBehindRun(m)
	})
	slices.SortFunc(out, func(a, b plan.Manifest) int { return strings.Compare(a.Name, b.Name) })
	return out
}

// queuesBehindRun reports whether a run without changes still takes its turn. The run that is underway may change
// the objects that look unchanged now.
func (r *Run) queuesBehindRun(m plan.Manifest) bool {
	mayWait := r.destination != nil || r.options.LockTimeout > 0
	return mayWait && m.Record != nil && m.Record.LastRun.Result == state.ResultRunning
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
// because this run has finished its move.
func isExpectedChange(planned, now *state.Record) bool {
	return planned.OldCopy != nil ||
		(len(now.Neighbours()) > 0 &&
			now.LastRun.Time.Equal(planned.LastRun.Time) && now.LastRun.Revision == planned.LastRun.Revision)
}

// planAgain replaces an outdated plan. If the changes differ, the user must confirm them, so the
// run ends. Only runs without confirmation show the new plan and continue.
func (r *Run) planAgain(ctx context.Context, changed *records.ChangedError) error {
	if !changed.IsExpected {
		r.observer.Replanning(changed.Manifest)
	}
	shown := r.planned.Plan
	next, err := r.planWithEffects(ctx)
	if err != nil {
		return err
	}
	if len(next.recordOnly) > 0 && !next.targets.hasSameRecords(r.planned.targets) { // another run has destroyed the target
		return changed
	}
	if err := next.refuseOvertaken(ctx, r.planned); err != nil {
		return err
	}
	r.planned = next
	obstacleErr := r.findObstacle() // ApplyHolds would hide the held writes
	next.releases().ApplyHolds(next.Plan)
	reasonErr := cmp.Or(next.restoreErr, next.refuseFindings(), next.refuseMoves(), unwritableError(next.Plan))
	switch {
	case reasonErr != nil:
		return reasonErr
	case !hasWork(next.Plan), plan.Same(shown, next.Plan), changed.IsExpected && shown.Covers(next.Plan):
		return obstacleErr
	case r.destination != nil && shown.CoversWrites(next.Plan): // an interrupted run has recorded the writes that the plan showed
		return obstacleErr
	case r.options.Saved != nil:
		return r.options.Saved.outdatedError([]string{"another run changed the record, so the planned changes differ"})
	case !r.options.Agreed:
		return changed
	}
	if err := r.observer.Replanned(ctx, next.Plan); err != nil {
		return err
	}
	return obstacleErr
}

// describeRecords adds the known facts about the run to the locked records.
func (r *Run) describeRecords(held locks) {
	for _, m := range r.planned.Plan.Manifests {
		session := held[m.Name]
		if session != nil {
			session.Describe(r.describeRecord(m))
		}
	}
}

func (r *Run) describeRecord(m plan.Manifest) state.RunInfo {
	p := r.planned
	in := p.findInput(m.Name)
	info := state.RunInfo{
		DefaultNamespace:  p.namespaceToRecord(m),
		FieldManager:      p.result.Planner.FieldManager,
		PlanDigest:        r.options.Saved.digest(),
		Project:           p.loaded.Project(),
		DeleteHooks:       p.releases().HooksToRecord(p.Plan, m.Name),
		IsInstallation:    new(p.targets[m.Name].IsInstallation),
		CreatedNamespaces: listNamespacesToRecord(*in, p.result.Planner.Policy),
		ChartDefinitions:  in.ChartDefinitions,
	}
	if len(p.recordOnly) == 0 {
		info.Source = p.loaded.IdentifySource(m.Name)
	}
	switch {
	case p.Plan.Partial(m.Name):
		info.Result = state.ResultPartial
	case r.destination != nil:
		info.Renderings = r.destination.Settings.Renderings
		info.DeleteHooks = restoreDeleteHooks(*r.destination, m.Record, p.Plan)
	default:
		info.Renderings = p.releases().Renderings(m.Name)
	}
	if r.destination != nil && plan.CountHeld(p.Plan.Leftover) > 0 { // the next rollback then continues this one
		info.Result = state.ResultPartial
	}
	return info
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
func (l locks) release(ctx context.Context, remarks *plan.Remarks) {
	ctx, cancel := host.NewCleanupContext(ctx)
	defer cancel()
	for name, session := range l {
		for _, n := range session.Notes() {
			remarks.AddNote("manifest %s: %s", name, n)
		}
		if err := session.End(ctx); err != nil {
			remarks.AddWarning("%s", err)
		}
	}
}
