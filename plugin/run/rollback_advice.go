package run

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// warnAboutRolledBackFiles warns if the plan applies the files again that a rollback has undone. It only
// reads the history of a changed manifest whose last run may be that rollback.
func (p *Planned) warnAboutRolledBackFiles(ctx context.Context) {
	for _, m := range p.Plan.Manifests {
		differs := func(o *plan.Object) bool { return o.Manifest == m.Name && o.Op != plan.OpNone }
		if m.Record == nil || slices.Contains(p.recordOnly, m.Name) || !slices.ContainsFunc(p.Plan.Objects, differs) ||
			m.Record.LastRun.Operation != OperationRollback {
			continue
		}
		timeline := p.readTimeline(ctx, m.Record)
		if undone, ok := timeline.FindRolledBack(p.filesDigest(m.Name)); ok {
			p.Plan.Warnings = append(p.Plan.Warnings, fmt.Sprintf(
				"manifest %s: the files are those of revision %d, which was rolled back to revision %d. Applying them undoes the rollback",
				m.Name, undone.Number, timeline.Current().RollbackTo))
		}
	}
}

// readTimeline returns the revisions of a record. It returns nil if they can't be read,
// because they only serve an advice.
func (p *Planned) readTimeline(ctx context.Context, rec *state.Record) rollback.Timeline {
	past, err := history.Read(ctx, p.store, rec, p.hasher)
	if err != nil {
		klog.V(2).InfoS("the history can't be read", "manifest", rec.Manifest, "error", err)
		return nil
	}
	return past.Revisions
}

// findManifestsToRollBack returns the manifests of a failed apply that have a good revision to return to.
func (r *Run) findManifestsToRollBack(ctx context.Context) (names []string) {
	if r.destroys || r.restores != nil || r.options.Atomic {
		return nil
	}
	for _, m := range r.planned.Plan.Manifests {
		var timeline rollback.Timeline
		if written := r.histories[m.Name]; written != nil {
			timeline = written.History().Revisions
		} else if r.Obstacle() == nil && len(r.planned.Plan.NotReady()) > 0 && m.Record != nil && m.Record.LastRun.Result == state.ResultFailed {
			timeline = r.planned.readTimeline(ctx, m.Record) // the run has only waited again
		}
		if timeline.CanUndoFailure() {
			names = append(names, m.Name)
		}
	}
	return names
}
