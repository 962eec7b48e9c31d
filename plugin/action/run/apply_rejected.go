package run

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
)

// A pipeline may roll back after any failed apply. If the server has rejected the apply before its first write, that
// rollback must not undo the good release. So the history gets a failed revision without changes, as in Helm.

// StoreRejection is for a confirmed run with an Obstacle that the caller doesn't execute. If the server has rejected
// the run, it stores the failed revisions that Execute would store.
func (a *Apply) StoreRejection(ctx context.Context) plan.Findings {
	w := newWriter(a.options, nil)
	a.storeRejection(ctx, w, nil)
	return w.result.Findings
}

// storeRejection stores the failed revisions. The records in written have a revision of this run already.
func (a *Apply) storeRejection(ctx context.Context, w *writer, written locks) {
	guards := []plan.ObstacleType{plan.ObstacleSavedPlan, plan.ObstacleNamespace, plan.ObstacleFailOn, plan.ObstacleWarning}
	if a.isDryRun || a.IsForbidden() || a.Review().Obstacles.Failing().Has(guards...) {
		return
	}
	describe := a.current.newDescriber(ctx, "", &w.result.Findings)
	for _, m := range listRejectedManifests(a.Plan()) {
		if written[m.Name] != nil || ctx.Err() != nil {
			continue
		}
		if err := storeRejectedRevision(ctx, w, a.compared, m, describe(m)); err != nil {
			w.result.Findings.Add(plan.Warning(plan.TypeHistory,
				"manifest %s: the history lacks this failed run, so a rollback would undo the run before it: %v",
				m.Name, err).In(m.Name))
		}
	}
}

// listRejectedManifests returns the installed manifests with changes, if the server has rejected any object of a plan.
func listRejectedManifests(p *plan.Plan) []plan.Manifest {
	if !slices.ContainsFunc(p.Objects, (*plan.Object).IsRejected) {
		return nil
	}
	written := p.FindWrittenManifests()
	var manifests []plan.Manifest
	for _, m := range p.Manifests {
		isInstalled := m.Record != nil && m.Record.Exists
		if isInstalled && (written.Has(m.Name) || countRejected(p, m.Name) > 0) {
			manifests = append(manifests, m)
		}
	}
	return manifests
}

func countRejected(p *plan.Plan, manifest string) (count int) {
	for _, o := range p.Objects {
		if o.Manifest == manifest && o.IsRejected() {
			count++
		}
	}
	return count
}

// storeRejectedRevision only writes the history. The record still describes the release that is live.
func storeRejectedRevision(ctx context.Context, w *writer, compared *objectPlan, m plan.Manifest, it journal.Intent) error {
	w.askForUsername(ctx, compared.conn.client)
	if err := w.lockRecords(ctx, compared.conn, m); err != nil {
		return err
	}
	defer w.unlock(ctx)
	past, err := journal.OpenHistory(ctx, w.held[m.Name], it.Marks, w.options.MaxRevisions)
	if err != nil {
		return err
	}
	rev := w.signRevision(compared, it.Revision, w.findUsername(ctx, compared.conn.client))
	return past.Reject(ctx, rev, countRejected(compared.Plan, m.Name))
}
