package command

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/inspect"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/record"
)

// printHistories prints the newest revision first. It groups the revisions of several manifests by run.
func printHistories(p printers.Options, set *inspect.Set, histories []*history.History, isNamed bool) error {
	var changes []record.Change
	for _, h := range histories {
		for _, r := range slices.Backward(h.Revisions) {
			images, err := set.ListChangedImages(h, r.Number)
			if err != nil {
				return err
			}
			changes = append(changes, record.Change{Revision: record.Revision{Manifest: h.Manifest, Revision: r}, Images: images})
		}
	}
	if slices.ContainsFunc(changes, func(c record.Change) bool { return c.Manifest != changes[0].Manifest }) {
		return record.PrintTimeline(p, groupByRun(changes))
	}
	return record.PrintRevisions(p, changes, isNamed)
}

// groupByRun returns the newest run first. A run has at most one revision of each manifest.
func groupByRun(changes []record.Change) [][]record.Change {
	slices.SortStableFunc(changes, func(a, b record.Change) int { return b.StartTime().Compare(a.StartTime()) })
	var runs [][]record.Change
	for _, c := range changes {
		last := len(runs) - 1
		if last >= 0 && belongsToRun(c, runs[last]) {
			runs[last] = append(runs[last], c)
			continue
		}
		runs = append(runs, []record.Change{c})
	}
	return runs
}

func belongsToRun(c record.Change, run []record.Change) bool {
	hasManifest := slices.ContainsFunc(run, func(other record.Change) bool { return other.Manifest == c.Manifest })
	return !hasManifest && c.IsSameRun(run[0].Revision.Revision)
}
