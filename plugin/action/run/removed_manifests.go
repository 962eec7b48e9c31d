package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/records/edit"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// removedManifest is a record of the file's project whose manifest its environment no longer has.
type removedManifest struct {
	record *state.Record
	// objects counts the recorded objects. The manifest heir builds the most
	// of them, and inherited is their number.
	objects, inherited int
	heir               string
}

// isRenamed reports whether one manifest builds all its objects.
func (m removedManifest) isRenamed() bool {
	return m.objects > 0 && m.inherited == m.objects && edit.CheckRenamable(m.record) == nil
}

// findRemovedManifests looks for removed manifests, once in a run. Without a project, a record may
// belong to any other file. A manifest that wasn't built may have its objects.
func (f *builtFiles) findRemovedManifests(ctx context.Context) {
	if f.hasSearched || f.conn.loaded.Project() == "" || len(f.failed) > 0 {
		return
	}
	f.hasSearched = true
	found, err := f.conn.lookup.FindRemoved(ctx)
	for _, at := range found {
		rec, readErr := f.conn.lookup.Reader.Find(ctx, at.Manifest, at.Qualifier)
		err = errors.Join(err, readErr)
		if readErr != nil || !rec.Exists {
			continue
		}
		m := findHeir(rec, f.results)
		isOfOther, listErr := f.conn.lookup.IsOfOtherInstallation(ctx, rec)
		err = errors.Join(err, listErr)
		if m.isRenamed() || !isOfOther {
			f.removed = append(f.removed, m)
		}
	}
	f.searchErr = err
	for _, m := range slice.Filter(f.removed, removedManifest.isRenamed) {
		f.conn.renamed = append(f.conn.renamed, m.record.Address())
	}
}

// findHeir compares a record with the built manifests.
func findHeir(rec *state.Record, results []builder.Result) removedManifest {
	own := sets.New[object.Ref]()
	for _, e := range rec.Entries {
		own.Insert(e.Key.Ref())
	}
	recorded := planner.Input{Record: rec, Implicit: findCreatedNamespaces(rec), ChartDefinitions: rec.ChartDefinitions}
	outliving := recorded.ListOutliving() // a manifest may only build them while they are missing
	m := removedManifest{record: rec, objects: len(own)}
	for _, r := range results {
		built := sets.New[object.Ref]()
		for _, o := range r.Objects {
			if e, ok := rec.Find(o.Ref()); ok {
				built.Insert(e.Key.Ref())
			}
		}
		if len(built) > 0 && built.Union(outliving).IsSuperset(own) {
			built = own
		}
		if len(built) > m.inherited {
			m.heir = r.Manifest
			m.inherited = len(built)
		}
	}
	return m
}

// announceRemovedManifests adds renames and cautions to a plan.
func (in *releaseInputs) announceRemovedManifests(ctx context.Context, _ *planner.Draft) (decided planner.Decision, _ error) {
	f := in.files
	var findings plan.Findings
	f.findRemovedManifests(ctx)
	if f.searchErr != nil {
		findings.Add(plan.NotChecked(plan.TypeRecord, "removed manifests are not checked: %v", f.searchErr))
	}
	for _, m := range f.removed {
		renames := f.describeReleaseRenames(m)
		findings.AddEach(plan.SeverityCaution, plan.TypeHelmRelease, renames)
		switch {
		case len(renames) > 0 && m.inherited == 0: // advice to destroy it would hit the release that is meant to stay
		case !m.isRenamed():
			findings.Add(f.newRemovedFinding(ctx, m, in.options.Plan.Prune))
		case f.conn.loaded.Selected[m.heir]:
			decided = append(decided, planner.Repair(m.heir, "renamed from "+m.record.Manifest))
		}
	}
	return append(decided, planner.Remark(findings...)), nil
}

// newRemovedFinding counts the remaining objects as a difference if a run prunes the whole project.
func (f *builtFiles) newRemovedFinding(ctx context.Context, m removedManifest, prunes bool) plan.Finding {
	finding := plan.Caution(plan.TypeRemovedManifest, "%s", f.describeRemoved(ctx, m)).In(m.record.Manifest)
	if m.objects == 0 { // only the record remains
		finding.Type = plan.TypeRecord
		return finding
	}
	source := f.conn.loaded.Source
	finding.IsDifference = prunes && len(source.Manifests) == 0 && len(source.Tags) == 0
	return finding
}

func (f *builtFiles) describeRemoved(ctx context.Context, m removedManifest) string {
	t := f.conn.lookup.Describe(ctx, m.record.Address())
	text := fmt.Sprintf("manifest %s was removed from %s, and its record still lists %s",
		t.Manifest, f.conn.loaded.File.Path, wording.Count(m.objects, "object"))
	rec := f.set.records[m.heir]
	if rec != nil && !rec.Exists {
		return fmt.Sprintf("%s. Manifest %s builds %d of them. If it is the new name, first run: %s",
			text, m.heir, m.inherited, t.Command("state rename", m.heir))
	}
	advice := "To delete them"
	if m.inherited > 0 { // destroy only keeps the objects that another record already lists
		advice = fmt.Sprintf("Manifest %s builds %d of them, so apply it first. To delete the others",
			m.heir, m.inherited)
	}
	return fmt.Sprintf("%s. %s, run: %s=true %s", text, advice, DestroyVariable, t.Command("destroy"))
}

// describeReleaseRenames warns if a new manifest would install a release in place of one that was named
// after the removed manifest.
func (f *builtFiles) describeReleaseRenames(m removedManifest) []string {
	old := m.record.Manifest
	if !slices.ContainsFunc(m.record.Renderings, func(r state.Rendering) bool { return r.Release == old }) {
		return nil
	}
	var out []string
	for _, r := range f.results {
		isNew := f.set.records[r.Manifest].Manifest == old || !f.set.records[r.Manifest].Exists
		if isNew && slices.ContainsFunc(r.Releases, func(release builder.Release) bool { return release.Name == r.Manifest }) {
			out = append(out, fmt.Sprintf("manifest %s installs a new release %[1]s. If it is the new name of manifest %s, keep that release with helm.release: %[2]s",
				r.Manifest, old))
		}
	}
	return out
}

// finishRenames renames the records after the run has written them.
func (f *builtFiles) finishRenames(ctx context.Context) error {
	var failed []error
	for _, m := range f.removed {
		old := m.record
		if m.isRenamed() && f.conn.loaded.Selected[m.heir] {
			qualifier := cmp.Or(old.Qualifier, f.conn.loaded.Source.Environment)
			failed = append(failed, edit.RenameTo(ctx, f.conn.lookup, old.Address(), m.heir, qualifier))
		}
	}
	return errors.Join(failed...)
}
