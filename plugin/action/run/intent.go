package run

import (
	"cmp"
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/git"

	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// describer returns the intent of a run for one of its manifests.
type describer func(plan.Manifest) journal.Intent

// newIntent returns the facts that follow from the plan. Each type of run adds its own.
func (compared *objectPlan) newIntent(m plan.Manifest) journal.Intent {
	in := compared.set.findInput(m.Name)
	policy := compared.result.Planner.Policy
	t := compared.conn.targets[m.Name]
	record := state.RunInfo{
		DefaultNamespace:  compared.namespaceToRecord(m),
		FieldManager:      policy.FieldManager,
		Project:           compared.conn.loaded.Project(),
		IsInstallation:    new(t.IsInstallation),
		CreatedNamespaces: listNamespacesToRecord(*in, policy.Prune),
		ChartDefinitions:  in.ChartDefinitions,
	}
	if !t.IsInstallation && compared.conn.loaded.File.IsPreview(t.Qualifier) {
		record.CreatedNamespaces = state.MarkPreview(record.CreatedNamespaces)
	}
	it := journal.NewIntent(compared.Plan, m, record, compared.set.hasher)
	it.Revision.Settings.RecreateRuns = policy.RecreateRuns
	it.Revision.Settings.RestartsStale = compared.Plan.Restarts.Scope >= plan.RestartsAll
	it.Revision.Settings.KeepsStale = compared.Plan.Restarts.Scope == plan.RestartsOff
	it.Revision.Settings.RanBefore = rollback.ListJobMarks(compared.Plan, m)
	it.HasProvider = in.Authoritative
	return it
}

// repeatRevision is newIntent for a run without files. It has the commit, the overrides and the rules of an earlier revision.
func (compared *objectPlan) repeatRevision(m plan.Manifest, r history.Revision) journal.Intent {
	it := compared.newIntent(m)
	it.Marks = history.Marks{Hasher: mask.Hasher{Key: compared.set.hasher.Key}} // the hashes of the revision may be guesses
	it.SetCommit(journal.Commit{Commit: git.Commit{Hash: r.Commit, Time: r.Settings.CommitTime}, HasChanges: r.Uncommitted})
	it.Revision.FilesDigest = r.FilesDigest
	it.Revision.Overrides = r.Overrides
	it.Revision.Leftover = append(it.Revision.Leftover, r.Leftover...)
	it.Revision.Settings.DefaultNamespace = r.Settings.DefaultNamespace
	it.Revision.Settings.DeleteHooks = r.Settings.DeleteHooks
	it.Revision.Settings.Rules = r.Settings.Rules
	it.Revision.Settings.FileImages = r.Settings.FileImages
	it.Revision.Settings.Input = r.Settings.Input
	return it
}

// describeInput returns history.Settings.Input for a run with the loaded files.
func (conn *connection) describeInput(mayHaveUpgradeHooks bool) history.Input {
	switch {
	case conn.loaded.File.DescribesProject:
		return history.InputWithGuards
	case mayHaveUpgradeHooks:
		return history.InputWithUpgrade
	}
	return history.PlainInput
}

// findMovedIn returns the entries that other manifests have for the objects that are new to a record, and
// a revision for them.
func (compared *objectPlan) findMovedIn(ctx context.Context, manifest string, rec *state.Record) journal.Import {
	var r history.Revision
	var moved []state.Entry
	mayHavePlain := false
	reader := compared.conn.store.NewReader()
	for _, o := range compared.Plan.Objects {
		e, _ := rec.Find(o.Ref)
		isLiveAndWanted := o.Live != nil && !o.IsRemovedFromFiles() && !o.Op.IsRefusal()
		if o.Manifest != manifest || e.ContentHash != "" || o.Ownership.Untracked || !isLiveAndWanted {
			continue
		}
		claims, err := compared.result.Planner.Claims(ctx, o.Ref)
		i := slices.IndexFunc(claims, func(claim planner.Claim) bool {
			return claim.Manifest != rec.Manifest && claim.ContentHash != ""
		})
		if i >= 0 {
			e := state.Entry{Key: o.Key, ContentHash: claims[i].ContentHash} // without its body, it still isn't deleted
			var other *state.Record
			other, err = reader.Read(ctx, claims[i].Address)
			if err == nil {
				e, _ = other.Find(o.Ref)
				r = history.DescribeLastRun(other)
				mayHavePlain = mayHavePlain || other.MayHavePlainPasswords()
			}
			e.Key.Manifest = rec.Manifest
			r.Imported = "manifest " + claims[i].Manifest
			moved = append(moved, e)
		}
		if err != nil {
			klog.V(2).InfoS("the content from before a move is unknown", "object", o.Ref, "error", err)
		}
	}
	r.Number = 0
	r.Result = cmp.Or(r.Result, history.Done)
	moved = slices.DeleteFunc(moved, func(e state.Entry) bool { return e.ContentHash == "" })
	return journal.Import{Revision: r, Entries: moved, MayHavePlainPasswords: mayHavePlain}
}
