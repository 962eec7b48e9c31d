package run

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// unreadSeries is the fact that an error of readSeries leaves open.
const unreadSeries = "whether the failed runs have changed further manifests"

// readSeries adds the histories of the given manifests, and then those that the failed runs name. Unknown records
// have the environment and the namespace of beside. A history that can't be read counts as empty.
func (ws *workspace) readSeries(
	ctx context.Context, known rollback.Histories, beside state.Address, names ...string,
) (*rollback.Series, error) {
	names = slice.Filter(names, func(name string) bool { return known[name] == nil })
	namedErr := ws.addHistories(ctx, known, beside, names)
	series := rollback.NewSeries(known)
	further := series.ListUnread()
	if len(further) == 0 {
		return series, namedErr
	}
	furtherErr := ws.addHistories(ctx, known, beside, further)
	return rollback.NewSeries(known), cmp.Or(namedErr, furtherErr)
}

func (ws *workspace) addHistories(ctx context.Context, known rollback.Histories, beside state.Address, names []string) error {
	histories := make([]*history.History, len(names))
	err := cluster.ForEach(names, func(i int, name string) (err error) {
		rec := ws.records[name]
		if rec == nil {
			at := beside
			at.Manifest = name
			rec, err = ws.conn.store.Read(ctx, at)
		}
		if err == nil && rec.Exists {
			histories[i], err = history.Read(ctx, cmp.Or(ws.conn.earlyHistories, ws.conn.store), rec, ws.hasher)
		}
		return err
	})
	for i, name := range names {
		known[name] = cmp.Or(histories[i], &history.History{})
	}
	return err
}

// findSeries decides whether the manifests return from a series of failed runs. Those that have no part in it then
// leave the rollback.
func (r *Rollback) findSeries(ctx context.Context, ws *workspace, histories rollback.Histories) error {
	series, err := ws.readSeries(ctx, histories, ws.records[r.manifests[0]].Address())
	if isFailedRequest(err) {
		return fmt.Errorf("roll back: %w\nnothing was written: run the command again", err)
	}
	if err != nil {
		ws.remarks.Add(plan.NotChecked(plan.TypeRollback, "not checked: %s: %v", unreadSeries, err))
	}
	if !series.HasLastRunFailed(r.manifests) {
		return nil
	}
	if !series.HasFailedIn(r.manifests) {
		ws.noteFailureElsewhere(series, r.manifests, r.options.Plan.FieldManager)
		series = series.LimitToLastRun(r.manifests)
	}
	if !slices.ContainsFunc(r.manifests, series.Has) {
		err := host.Refuse("the last run is already a rollback of the failed runs: name one manifest, and use --to to choose a revision")
		return ws.conn.suggestHistory(r.manifests[0], err)
	}
	r.series = series
	r.untouched = slice.Reject(r.manifests, series.Has)
	r.manifests = slice.Filter(r.manifests, series.Has)
	return nil
}

// noteFailureElsewhere explains a rollback whose manifests have all succeeded in a failed run.
func (ws *workspace) noteFailureElsewhere(series *rollback.Series, manifests []string, fieldManager string) {
	text := fmt.Sprintf("only the last run is undone. It failed in manifest %s, which isn't rolled back",
		wording.List(series.ListFailed(manifests), maxRefusals))
	further := ws.conn.targets.formatRollbacks(fieldManager, series.ListFurtherCommands(manifests)...)
	if len(further) > 0 {
		text += ". To undo the earlier failed runs too, run:\n" + strings.Join(further, "\n")
	}
	ws.remarks.Add(plan.Note(plan.TypeRollback, "%s", text))
}
