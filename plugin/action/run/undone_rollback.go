package run

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/images"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

const (
	// minRollbackRevision is the first revision that can be a rollback: it leaves the second, and restores the first.
	minRollbackRevision = 3
	// maxRestoredImages limits the images in a note.
	maxRestoredImages = 3
)

// findUndoneRollbacks reports the manifests whose plan restores files, Pods or images that a rollback has removed.
func findUndoneRollbacks(ctx context.Context, lookup *records.Lookup, p *plan.Plan, hasher mask.Hasher) (findings plan.Findings) {
	changed := map[string][]*plan.Object{}
	for _, o := range p.Objects {
		if o.Op != plan.OpNone {
			changed[o.Manifest] = append(changed[o.Manifest], o)
		}
	}
	for _, m := range p.Manifests {
		if !mayUndoRollback(m.Record, changed[m.Name]) {
			continue
		}
		past, err := lookup.ReadHistory(ctx, m.Record)
		if err != nil {
			findings.Add(describeUnreadRollback(m, err).In(m.Name))
			continue
		}
		if f, isUndone := describeUndoneRollback(p, m, past, hasher); isUndone {
			findings.Add(f.In(m.Name))
		}
	}
	return findings
}

// mayUndoRollback reports whether the changed objects of a manifest are worth a request for its history.
func mayUndoRollback(rec *state.Record, changed []*plan.Object) bool {
	if followsRollback(rec) {
		return len(changed) > 0
	}
	return mayHaveRollback(rec) && slices.ContainsFunc(changed, func(o *plan.Object) bool {
		return images.HasNew(o.Live, o.Desired.Body)
	})
}

// followsRollback reports whether the last run that has changed objects was a rollback.
func followsRollback(rec *state.Record) bool {
	if rec == nil {
		return false
	}
	last := rec.LastRun.Effective()
	return last.Operation == state.OperationRollback || last.FollowsRollback
}

// mayHaveRollback is also true if the last run has stored no revision, since that hides the length of the history.
func mayHaveRollback(rec *state.Record) bool {
	return rec != nil && (rec.LastRun.Revision >= minRollbackRevision || rec.LastRun.RecordOnly)
}

// describeUndoneRollback returns a warning for the same files or Pods, and a note for the same image with other settings.
func describeUndoneRollback(p *plan.Plan, m plan.Manifest, past *history.History, hasher mask.Hasher) (f plan.Finding, isUndone bool) {
	timeline := rollback.Timeline(past.ListStarted()).UpToLastRollback()
	if undone, ok := timeline.FindRolledBack(digestFiles(p, m.Name)); ok && followsRollback(m.Record) {
		return plan.Warning(failon.TypeUndoneRollback,
			"manifest %s: the files are those of revision %d, which was rolled back to revision %d. Applying them undoes the rollback",
			m.Name, undone.Number, timeline.Current().RollbackTo), true
	}
	removed := images.FindRolledBack(past)
	objects := p.ListObjects(m.Name)
	if workloads, number := rollback.FindRedeployed(past, objects, hasher); len(workloads) > 0 {
		return plan.Warning(failon.TypeUndoneRollback,
			"manifest %s: %s would again run as in revision %d, which was rolled back to revision %d. "+
				"Revert that release, or accept this warning if the files fix it elsewhere",
			m.Name, wording.List(workloads, maxRestoredImages), number, removed.RollbackTo), true
	}
	restored := removed.ListRestored(objects)
	if len(restored) == 0 {
		return plan.Finding{}, false
	}
	return plan.Caution(failon.TypeUndoneRollback,
		"manifest %s: the run deploys %s again, which the rollback to revision %d has removed. Revert that release, or deploy a new image",
		m.Name, wording.List(restored, maxRestoredImages), removed.RollbackTo), true
}

// describeUnreadRollback reports a history that can't be read. Only the run after a rollback is sure to need it, so
// a later run needs no permission for the history.
func describeUnreadRollback(m plan.Manifest, readErr error) plan.Finding {
	f := plan.NotChecked(failon.TypeUndoneRollback,
		"manifest %s: not checked: whether the files undo the last rollback: %v", m.Name, readErr)
	if followsRollback(m.Record) {
		f.HasFailed = cluster.IsFailedRead(readErr)
	} else {
		f.IsOptional = !cluster.IsFailedRead(readErr)
	}
	return f
}

// readUndoneAhead starts the reads of findUndoneRollbacks for the files that differ from their record.
func (f *builtFiles) readUndoneAhead(ctx context.Context) {
	for _, r := range f.results {
		rec := f.set.records[r.Manifest]
		if f.conn.loaded.Selected[r.Manifest] && f.isLikelyToReadHistory(rec, r) {
			go f.conn.lookup.ReadHistory(ctx, rec) //nolint:errcheck // the next call returns it
		}
	}
}

// isLikelyToReadHistory predicts mayUndoRollback from the record, before the live objects are known.
func (f *builtFiles) isLikelyToReadHistory(rec *state.Record, r builder.Result) bool {
	if followsRollback(rec) {
		changes, err := state.Diff(rec, r.Objects, f.set.hasher)
		return err == nil && len(changes) > 0
	}
	return mayHaveRollback(rec) && images.HasUnrecorded(r.Objects, rec)
}
