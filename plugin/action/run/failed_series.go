package run

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// newHistoryReader looks for unknown records in the environment and the namespace of beside.
func (set *manifestSet) newHistoryReader(ctx context.Context, beside state.Address) rollback.HistoryReader {
	return func(name string) (_ *history.History, err error) {
		rec := set.records[name]
		if rec == nil {
			at := beside
			at.Manifest = name
			rec, err = set.conn.store.Read(ctx, at)
		}
		if err != nil || !rec.Exists {
			return nil, err
		}
		return history.Read(ctx, cmp.Or(set.conn.earlyHistories, set.conn.store), rec, set.hasher)
	}
}

// findSeries decides whether the manifests return from a series of failed runs. Those that have no part in it then
// leave the rollback.
func (r *Rollback) findSeries(ctx context.Context, set *manifestSet, histories rollback.Histories) error {
	series, err := rollback.ReadSeries(set.newHistoryReader(ctx, set.records[r.manifests[0]].Address()), histories)
	if isFailedRequest(err) {
		return host.Unwritten(fmt.Errorf("roll back: %w\nrun the command again", err))
	}
	if err != nil {
		set.remarks.Add(plan.NotChecked(plan.TypeRollback, "not checked: %s: %v", rollback.UnreadSeries, err))
	}
	if !series.HasLastRunFailed(r.manifests) {
		return nil
	}
	if !series.HasFailedIn(r.manifests) {
		set.noteFailureElsewhere(series, r.manifests, r.options.Plan.FieldManager)
		series = series.LimitToLastRun(r.manifests)
	}
	if !slices.ContainsFunc(r.manifests, series.Has) {
		err := host.Refuse("the last run is already a rollback of the failed runs: name one manifest, and use --to to choose a revision")
		return set.conn.suggestHistory(r.manifests[0], err)
	}
	r.series = series
	r.untouched = slice.Reject(r.manifests, series.Has)
	r.manifests = slice.Filter(r.manifests, series.Has)
	return nil
}

// noteFailureElsewhere explains a rollback whose manifests have all succeeded in a failed run.
func (set *manifestSet) noteFailureElsewhere(series *rollback.Series, manifests []string, fieldManager string) {
	text := fmt.Sprintf("only the last run is undone. It failed in manifest %s, which isn't rolled back",
		wording.List(series.ListFailed(manifests), maxRefusals))
	further := set.conn.targets.newFormatter(fieldManager).Format(series.ListFurtherCommands(manifests)...)
	if len(further) > 0 {
		text += ". To undo the earlier failed runs too, run:\n" + strings.Join(further, "\n")
	}
	set.remarks.Add(plan.Note(plan.TypeRollback, "%s", text))
}
