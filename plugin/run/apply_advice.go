package run

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// warnAboutRolledBackFiles warns if the plan applies the files again that a rollback has undone. It only
// reads the history of a changed manifest whose last run may be that rollback.
func (p *Planned) warnAboutRolledBackFiles(ctx context.Context) {
	for _, m := range p.Plan.Manifests {
		differs := func(o *plan.Object) bool { return o.Manifest == m.Name && o.Op != plan.OpNone }
		followsRollback := m.Record != nil && m.Record.LastRun.Operation == OperationRollback
		if !followsRollback || !slices.ContainsFunc(p.Plan.Objects, differs) {
			continue
		}
		past, err := p.lookup.ReadHistory(ctx, m.Record)
		if err != nil {
			f := plan.NotChecked(plan.TypeUndoneRollback,
				"manifest %s: not checked: whether the files undo the last rollback: %v", m.Name, err)
			f.HasFailed = cluster.IsFailedRead(err)
			p.Plan.Findings.Add(f.In(m.Name))
			continue
		}
		timeline := rollback.Timeline(past.ListStarted())
		if undone, ok := timeline.FindRolledBack(p.filesDigest(m.Name)); ok {
			p.Plan.Findings.Add(plan.Warning(plan.TypeUndoneRollback,
				"manifest %s: the files are those of revision %d, which was rolled back to revision %d. Applying them undoes the rollback",
				m.Name, undone.Number, timeline.Current().RollbackTo).In(m.Name))
		}
	}
}

// readUndoneAhead starts the reads of warnAboutRolledBackFiles for the files that differ from their record.
func (f *builtFiles) readUndoneAhead(ctx context.Context) {
	for _, r := range f.results {
		rec := f.records[r.Manifest]
		if rec == nil || rec.LastRun.Operation != OperationRollback || !f.loaded.Selected[r.Manifest] {
			continue
		}
		changes, err := state.Diff(rec, r.Objects, f.hasher)
		if err == nil && len(changes) > 0 {
			go f.lookup.ReadHistory(ctx, rec) //nolint:errcheck // the next call returns it
		}
	}
}

// suggestRollbacks returns the command that undoes a failed apply in all manifests that it has changed. A manifest
// without a good revision to return to is left out.
func suggestRollbacks(ctx context.Context, c *comparison, written map[string]*history.Writer) []string {
	var names []string
	var failures []history.Revision
	histories := readFailedHistories(ctx, c, written)
	for _, past := range histories {
		last, _ := past.Last()
		if last.Result == history.Failed {
			failures = append(failures, last)
		}
	}
	for _, past := range histories {
		timeline := rollback.Timeline(past.Revisions)
		isOfRun := written[past.Manifest] != nil && written[past.Manifest].Number() > 0
		isOfFailure := (isOfRun && len(failures) > 0) || slices.ContainsFunc(failures, timeline.Current().IsSameRun)
		if timeline.CanUndoFailure(past.HasRun) || (isOfFailure && timeline.CanUndoChange(past.HasRun)) {
			names = append(names, past.Manifest)
		}
	}
	return c.listRollbackCommands(names)
}

// readFailedHistories returns the histories that a failed run has written. If it has only waited again for a manifest,
// they include those that the process of the first failure has written.
func readFailedHistories(ctx context.Context, c *comparison, written map[string]*history.Writer) []*history.History {
	var earlier []state.Run
	for _, m := range c.Plan.Manifests {
		hadFailed := m.Record != nil && m.Record.LastRun.Result == state.ResultFailed
		if hadFailed && written[m.Name] == nil && c.Plan.HasUnready() {
			earlier = append(earlier, m.Record.LastRun)
		}
	}
	var histories []*history.History
	for _, m := range c.Plan.Manifests {
		isSameProcess := func(r state.Run) bool { return r.Host == m.Record.LastRun.Host && r.PID == m.Record.LastRun.PID }
		switch {
		case written[m.Name] != nil:
			histories = append(histories, written[m.Name].History())
		case m.Record != nil && slices.ContainsFunc(earlier, isSameProcess):
			histories = append(histories, c.readHistory(ctx, m.Record))
		}
	}
	return histories
}
