package run

import (
	"context"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/journal"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/preflight"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// newDescriber describes an apply of the files. It asks git for their commit when it is first called.
// planDigest identifies a saved plan.
func (p *ReleasePlan) newDescriber(ctx context.Context, planDigest string, remarks *plan.Findings) describer {
	f := p.files
	if f.recorded != nil {
		return func(m plan.Manifest) journal.Intent { return p.describeImages(m, planDigest) }
	}
	findCommit := sync.OnceValue(func() journal.Commit { return f.conn.findCommit(ctx, f.results, remarks) })
	findRepository := f.newRepositoryFinder(ctx)
	dependencies := f.conn.loaded.File.Dependencies()
	return func(m plan.Manifest) journal.Intent {
		charts := f.releases()
		it := p.compared.newIntent(m)
		it.SetCommit(findCommit())
		it.SetCharts(m.Record, charts.DescribeCharts(m.Name), charts.Renderings(m.Name))
		it.Revision.Settings.Hooks = charts.DescribeHooks(p.Plan, m.Name)
		it.Record.PlanDigest = planDigest
		if it.Record.DefaultNamespace != "" {
			it.Record.NamespaceOrigin = f.conn.targets[m.Name].NamespaceOrigin
		}
		typed := f.conn.targets[m.Name].TypedNamespace
		it.Record.IgnoredNamespace = preflight.FindIgnoredNamespace(typed, f.set.findInput(m.Name).Objects)
		it.Record.Source = f.conn.loaded.IdentifySource(m.Name)
		it.Record.Repository = findRepository()
		it.Record.DeleteHooks = charts.HooksToRecord(p.Plan, m.Name)
		it.Revision.FilesDigest = digestFiles(p.Plan, m.Name)
		it.Revision.Overrides = f.describeOverrides(m.Name)
		it.Revision.Settings.DeleteHooks = it.Record.DeleteHooks
		it.Revision.Settings.Rules = f.encodeOwnRules()
		it.Revision.Settings.DependsOn = dependencies[m.Name]
		it.Revision.Settings.FileImages = f.describeFileImages(m.Name)
		it.Revision.Settings.Input = f.conn.describeInput(charts.MayHaveUpgradeHooks(m.Name))
		it.ResetsSecretHistory = true
		it.TakenOver = rollback.ListTakenOver(p.Plan, m, f.set.newHasherForLive())
		for _, t := range p.takeovers {
			if t.Manifest == m.Name {
				revision, entries := t.Revision(f.set.newHasherForLive())
				it.FromHelm = append(it.FromHelm, journal.Import{Revision: revision, Entries: entries})
			}
		}
		return it
	}
}

// digestFiles identifies the built objects of a manifest. It is empty if the manifest has none.
func digestFiles(p *plan.Plan, manifest string) string {
	hashes := map[object.Ref]string{}
	for _, o := range p.ListObjects(manifest) {
		if !o.IsRemovedFromFiles() {
			hashes[o.Ref] = o.ContentHash
		}
	}
	if len(hashes) == 0 {
		return ""
	}
	return history.Digest(hashes)
}

// encodeOwnRules returns the rules of the files for a revision, or "" if they have none.
func (f *builtFiles) encodeOwnRules() string {
	own := f.ownRules
	own.AdditionalLabels = nil // the objects have them
	if len(own.Rules())+len(own.ByHandManagers) == 0 {
		return ""
	}
	return f.set.hasher.Secrets.Scrub(string(own.Encode()))
}
