package run

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// intent is the description that a run stores for one manifest, before it writes an object.
type intent struct {
	record state.RunInfo
	// revision lacks the facts that the writer knows: the time, the user, the operation and the message.
	revision history.Revision
	// marks has the values that the files mark as secret. The earlier revisions then hide them too.
	marks history.Marks
	// earlierOverrides names the overrides of the last run that some objects still have.
	earlierOverrides []string
	// helmTakeovers and takenOver have the earlier content of objects that are new to the record.
	helmTakeovers []releases.Takeover
	takenOver     []state.Entry
	// resetsSecretHistory ends the --secret-history=false of an earlier run.
	resetsSecretHistory bool
}

// describer returns the intent of a run for one of its manifests.
type describer func(plan.Manifest) intent

// newIntent returns the facts that follow from the plan. Each type of run adds its own.
func (c *comparison) newIntent(m plan.Manifest) intent {
	in := c.findInput(m.Name)
	policy := c.result.Planner.Policy
	isWritten := func(o *plan.Object) bool { return o.Op.Writes() }
	it := intent{
		marks: history.Marks{Hasher: c.hasher, Desired: c.findDesired(m.Name)},
		record: state.RunInfo{
			DefaultNamespace:  c.namespaceToRecord(m),
			FieldManager:      policy.FieldManager,
			Project:           c.loaded.Project(),
			IsInstallation:    new(c.targets[m.Name].IsInstallation),
			CreatedNamespaces: listNamespacesToRecord(*in, policy.Prune),
			ChartDefinitions:  in.ChartDefinitions,
		},
		revision: history.Revision{
			Leftover: c.findLeftover(m.Name),
			Settings: history.Settings{
				DefaultNamespace: c.namespaceToRecord(m),
				FieldManager:     policy.FieldManager,
				RecreateRuns:     policy.RecreateRuns,
				IsAnnounced:      true,
				Replaced:         c.listReplaced(m.Name, isWritten),
				Unfinished:       c.describeUnfinished(m.Name, isWritten),
			},
		},
	}
	t := c.targets[m.Name]
	if !t.IsInstallation && c.loaded.File.IsPreview(t.Qualifier) {
		it.record.CreatedNamespaces = state.MarkPreview(it.record.CreatedNamespaces)
	}
	it.revision.Counts, it.revision.Drift = c.summarizeWrites(m.Name, isWritten)
	if c.Plan.Partial(m.Name) {
		it.record.Result = state.ResultPartial
		it.earlierOverrides = m.Record.LastRun.Overrides
	}
	return it
}

// setCharts describes the charts of the run. If the run leaves objects out, the record keeps its renderings, and
// only gains the overrides.
func (it *intent) setCharts(rec *state.Record, charts []history.Chart, renderings []state.Rendering) {
	it.revision.Charts = charts
	it.revision.Settings.Renderings = state.WithoutHookBodies(renderings)
	it.record.Renderings = renderings
	if it.record.Result == state.ResultPartial {
		it.record.Renderings = rec.AddOverrides(renderings)
	}
}

func (it *intent) setCommit(c commit) {
	it.revision.Commit = c.Hash
	it.revision.Uncommitted = c.hasChanges
	it.revision.Settings.CommitTime = c.Time
}

// newOrigin returns the link from the record to the files of the run.
func (it *intent) newOrigin() state.Origin {
	var names []string
	for _, o := range it.revision.Overrides {
		names = append(names, override.Item{Flag: o.Flag, Key: o.Key}.String())
	}
	names = append(names, findMissingOverrides(it.earlierOverrides, names)...)
	return state.Origin{
		Commit:      it.revision.Commit,
		Uncommitted: it.revision.Uncommitted,
		CommitTime:  it.revision.Settings.CommitTime,
		Overrides:   names[:min(len(names), maxRecordedOverrides)],
	}
}
