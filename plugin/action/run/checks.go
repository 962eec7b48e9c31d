package run

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/klog/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/images"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/preflight"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/git"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// This file collects the values that the checks of package preflight take.

// warnAboutMistakes warns about files and flags that the user probably doesn't mean.
func (f *builtFiles) warnAboutMistakes(ctx context.Context, p *plan.Plan, namespaces preflight.Namespaces) plan.Findings {
	findings := f.releases().WarnAboutOthers(p)
	findings.Add(f.releases().DescribeRandomValues()...)
	findings.Add(input.ListUnusedValues(f.results, f.set.records)...)
	findings.Add(preflight.WarnAboutLostObjects(p, f.results)...)
	findings.Add(findUndoneRollbacks(ctx, f.conn.lookup, p, f.set.hasher)...)
	replaced := preflight.ListReplaced(p)
	findings.Add(preflight.WarnAboutOlderCommit(replaced, f.findOlderHeads(ctx, replaced))...)
	for _, m := range p.Manifests {
		if m.Record != nil && (m.Repair.IsNeeded() || p.HasChanges(m.Name)) { // otherwise the files now have the same values
			excused := slices.Concat(f.listUnsettledOverrides(ctx, m.Record), f.kept.dropped[m.Name])
			findings.Add(f.compareOverrides(m, excused...).WarnAboutDropped()...)
		}
	}
	findings.Add(namespaces.Warn()...)

	hasConflict := slices.ContainsFunc(p.Objects, func(o *plan.Object) bool { return o.Op == plan.OpRefuse })
	if hasConflict && len(f.set.records) == 0 {
		f.set.remarks.Add(plan.Note(plan.TypeComparison,
			"without a name, drift may be shown as a conflict: name the manifest to compare with the record"))
	}
	return findings
}

// findOlderHeads asks git once about each deployed commit.
func (f *builtFiles) findOlderHeads(ctx context.Context, deployed []preflight.Deployed) preflight.OlderHeads {
	if f.recorded != nil { // the run has the deployed commit, whatever repository it runs in
		return nil
	}
	commits := sets.New[git.Commit]()
	for _, d := range deployed {
		if d.Commit.Hash != "" {
			commits.Insert(d.Commit)
		}
	}
	heads := preflight.OlderHeads{}
	for commit := range commits {
		head, err := git.CompareHead(ctx, listInputs(f.conn.loaded.File, f.results), commit)
		if err != nil {
			klog.V(2).InfoS("the order of the commits is unknown", "error", err)
		}
		if head.IsOlder {
			heads[commit] = head
		}
	}
	return heads
}

// listUnsettledOverrides returns the overrides that only a rollback has brought back, or only failed runs have added.
func (f *builtFiles) listUnsettledOverrides(ctx context.Context, rec *state.Record) []string {
	hasFailed := rec.LastRun.MayHideWrites() && rec.LastRun.Result != state.ResultPartial
	if (!followsRollback(rec) && !hasFailed) || len(rec.LastRun.Overrides) == 0 {
		return nil
	}
	past, err := f.conn.lookup.ReadHistory(ctx, rec)
	if err != nil { // all overrides count then
		return nil
	}
	last, found := rollback.Timeline(past.ListStarted()).FindLastGoodApply()
	if !found {
		return nil
	}
	var given []string
	for _, o := range last.Overrides {
		given = append(given, override.Item{Flag: o.Flag, Key: o.Key}.String())
	}
	return override.FindMissing(rec.LastRun.Overrides, given)
}

// compareOverrides counts the excused overrides as given.
func (f *builtFiles) compareOverrides(m plan.Manifest, excused ...string) preflight.Overrides {
	o := preflight.Overrides{Manifest: m.Name, LastRun: m.Record.LastRun, Given: excused, KnownImages: sets.New[string]()}
	for _, item := range f.listOverrides(m.Name) {
		o.Given = append(o.Given, item.String())
	}
	o.ChangedKeys, o.RevertedKeys = f.releases().FindDroppedValues(m.Name, o.Given)
	for _, name := range override.FindMissing(o.LastRun.Overrides, o.Given) {
		item := override.ParseName(name)
		if item.Flag == override.FlagImage && f.explainsImage(m.Name, item.Key) {
			o.KnownImages.Insert(item.Key)
		}
	}
	return o
}

// explainsImage reports whether a run needs no --image for a name. Either it has looked up the deployed image, or the
// files now have that image.
func (f *builtFiles) explainsImage(manifest, name string) bool {
	if f.conn.loaded.UsesDeployedImages() {
		return true
	}
	project := images.NewProject(f.set.records, nil)
	return slices.ContainsFunc(f.results, func(r builder.Result) bool {
		return r.Manifest == manifest && project.HasRecordedVersions(r, name)
	})
}

func (f *builtFiles) describeNamespaces(ctx context.Context, p *plan.Plan, allowsMove bool) preflight.Namespaces {
	n := preflight.Namespaces{
		Plan:           p,
		Inputs:         f.set.manifests,
		Targets:        f.conn.targets,
		Sources:        map[string]string{},
		FindRepository: f.newRepositoryFinder(ctx),
		HasPlainFiles:  map[string]bool{},
		HasTazunaFile:  f.conn.loaded.File.DescribesProject,
		AllowsMove:     allowsMove,

		AllNameNamespace: !slices.ContainsFunc(slices.Collect(maps.Values(f.built)), func(b *targeting.Built) bool { return b.FollowsNamespace }),
	}
	for _, in := range n.Inputs {
		declared, _ := f.conn.loaded.File.FindManifest(in.Manifest) // a removed manifest has no type
		n.HasPlainFiles[in.Manifest] = declared.Type == "yaml" || declared.Type == "kustomize"
		n.Sources[in.Manifest] = f.conn.loaded.IdentifySource(in.Manifest)
	}
	return n
}
