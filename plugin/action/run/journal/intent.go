package journal

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/git"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// Intent is the description that a run stores for one manifest, before it writes an object.
type Intent struct {
	Record   state.RunInfo
	Revision history.Revision
	// Marks has the values that the files mark as secret. The earlier revisions then hide them too.
	Marks history.Marks
	// EarlierOverrides names the overrides of the last run that some objects still have.
	EarlierOverrides []string
	// FromHelm, MovedIn and TakenOver have the earlier content of objects that are new to the record. They belonged
	// to releases of Helm, to other manifests, or to no record.
	FromHelm  []Import
	MovedIn   Import
	TakenOver []state.Entry
	// ResetsSecretHistory ends the --secret-history=false of an earlier run.
	ResetsSecretHistory bool
	// FollowsRollback is that of state.Origin.
	FollowsRollback bool
	// HasProvider is set if a provider has the earlier values of the manifest's Secrets, so the run keeps none.
	HasProvider bool
}

// Import is a revision that another tool or manifest has applied, with its objects.
type Import struct {
	Revision history.Revision
	Entries  []state.Entry
	// MayHavePlainPasswords is set if that holds for the record of one of the entries.
	MayHavePlainPasswords bool
}

// NewIntent returns the facts that follow from the plan. hasher is that of the desired objects.
func NewIntent(p *plan.Plan, m plan.Manifest, record state.RunInfo, hasher mask.Hasher) Intent {
	isWritten := func(o *plan.Object) bool { return o.Op.Writes() }
	it := Intent{
		Record: record,
		Marks:  history.Marks{Hasher: hasher, Desired: findDesired(p, m.Name)},
		Revision: history.Revision{
			Leftover: findLeftover(p, m.Name),
			Settings: history.Settings{
				DefaultNamespace: record.DefaultNamespace,
				FieldManager:     record.FieldManager,
				IsAnnounced:      true,
				Replaced:         listReplaced(p, m.Name, isWritten),
				Unfinished:       describeUnfinished(p, m.Name, isWritten),
			},
		},
	}
	it.Revision.Counts, it.Revision.Drift = summarizeWrites(p, m.Name, isWritten)
	if p.Partial(m.Name) {
		it.Record.Result = state.ResultPartial
		it.EarlierOverrides = m.Record.LastRun.Overrides
	}
	return it
}

// SetCharts describes the charts of the run. If the run leaves objects out, the record keeps its renderings, and
// only gains the overrides.
func (it *Intent) SetCharts(rec *state.Record, charts []history.Chart, renderings []state.Rendering) {
	it.Revision.Charts = charts
	it.Revision.Settings.Renderings = state.WithoutHookBodies(renderings)
	it.Record.Renderings = renderings
	if it.Record.Result == state.ResultPartial {
		it.Record.Renderings = rec.AddOverrides(renderings)
	}
}

// SetCommit names the version of the files.
func (it *Intent) SetCommit(c Commit) {
	it.Revision.Commit = c.Hash
	it.Revision.Uncommitted = c.HasChanges
	it.Revision.Settings.CommitTime = c.Time
}

// NewOrigin returns the link from the record to the files of the run.
func (it *Intent) NewOrigin() state.Origin {
	var names []string
	for _, o := range it.Revision.Overrides {
		names = append(names, override.Item{Flag: o.Flag, Key: o.Key}.String())
	}
	names = append(names, override.FindMissing(it.EarlierOverrides, names)...)
	return state.Origin{
		Commit:      it.Revision.Commit,
		Uncommitted: it.Revision.Uncommitted,
		CommitTime:  it.Revision.Settings.CommitTime,
		Overrides:   names[:min(len(names), state.MaxOverrides)],

		FollowsRollback: it.FollowsRollback,
	}
}

// Commit is the version of the files of a run. HasChanges is set if they differ from it.
type Commit struct {
	git.Commit
	HasChanges bool
}
