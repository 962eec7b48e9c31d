package run

import (
	"context"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// newDescriber describes an apply of the files. It asks git for their commit when it is first called.
// planDigest identifies a saved plan.
func (p *Planned) newDescriber(ctx context.Context, planDigest string, remarks *plan.Findings) describer {
	findCommit := sync.OnceValue(func() commit { return p.findCommit(ctx, p.files.results, remarks) })
	dependencies := p.loaded.File.Dependencies()
	return func(m plan.Manifest) intent {
		charts := p.files.releases()
		it := p.newIntent(m)
		it.setCommit(findCommit())
		it.setCharts(m.Record, charts.DescribeCharts(m.Name), charts.Renderings(m.Name))
		it.record.PlanDigest = planDigest
		if it.record.DefaultNamespace != "" {
			it.record.NamespaceOrigin = p.targets[m.Name].NamespaceOrigin
		}
		it.record.IgnoredNamespace = p.findIgnoredNamespace(m.Name)
		it.record.Source = p.loaded.IdentifySource(m.Name)
		it.record.DeleteHooks = charts.HooksToRecord(p.Plan, m.Name)
		it.revision.FilesDigest = p.filesDigest(m.Name)
		it.revision.Overrides = p.files.describeOverrides(m.Name)
		it.revision.Settings.DeleteHooks = it.record.DeleteHooks
		it.revision.Settings.Rules = p.files.encodeOwnRules()
		it.revision.Settings.DependsOn = dependencies[m.Name]
		it.revision.Settings.FileImages = p.files.describeFileImages(m.Name)
		it.resetsSecretHistory = true
		it.takenOver = rollback.ListTakenOver(p.Plan, m, p.newHasherForLive())
		it.helmTakeovers = slice.Filter(p.takeovers, func(t releases.Takeover) bool { return t.Manifest == m.Name })
		return it
	}
}

// filesDigest identifies the built objects of a manifest. It is empty if the manifest has none.
func (p *Planned) filesDigest(manifest string) string {
	hashes := map[object.Ref]string{}
	for _, o := range p.findObjects(manifest) {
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
	return mask.Masker{Secrets: f.hasher.Secrets}.Scrub(string(own.Encode()))
}
