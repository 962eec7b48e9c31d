package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

// removedManifest is a record of the file's project that no environment of the file has.
type removedManifest struct {
	record *state.Record
	// objects counts the recorded objects of the run's environment. The manifest heir builds the most
	// of them, and inherited is their number.
	objects, inherited int
	heir               string
}

// isRenamed reports whether one manifest builds all its objects.
func (m removedManifest) isRenamed() bool {
	return m.objects > 0 && m.inherited == m.objects && CheckRenamable(m.record) == nil
}

// findRemovedManifests looks for removed manifests, once in a run. Without a project, a record may
// belong to any other file. A manifest that wasn't built may have its objects.
func (p *Prepared) findRemovedManifests(ctx context.Context) {
	if p.hasSearched || p.loaded.project() == "" || len(p.recordOnly)+len(p.failed) > 0 {
		return
	}
	p.hasSearched = true
	projects, err := p.store.Projects(ctx)
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(projects)), func(name string) bool { return projects[name] != p.loaded.project() })
	if err == nil {
		names, err = p.host.withoutDeclared(p.loaded, names)
	}
	reader := p.store.ReadAhead(ctx, names)
	for _, name := range names {
		rec, readErr := reader.Read(ctx, name)
		if err = errors.Join(err, readErr); readErr == nil && rec.Exists {
			p.removed = append(p.removed, findHeir(rec, p.results, p.loaded.source.Environment))
		}
	}
	p.searchErr = err
}

// withoutDeclared returns the names of the manifests that no environment of the tazuna.yaml has.
func (h *Host) withoutDeclared(l *Loaded, names []string) ([]string, error) {
	names = slices.DeleteFunc(names, l.hasManifest)
	for _, environment := range l.File.Tazuna.Spec.Environments {
		if len(names) == 0 || environment == l.source.Environment {
			continue
		}
		other := l.source
		other.Environment = environment
		file, err := config.Load(l.File.Path, h.loadOptions(other))
		if err != nil { // its text may quote a secret of that environment
			return nil, fmt.Errorf("the file is invalid for environment %s: see check -e %[1]s", environment)
		}
		names = slices.DeleteFunc(names, (&Loaded{File: file}).hasManifest)
	}
	return names, nil
}

// findHeir compares a record with the built manifests.
func findHeir(rec *state.Record, results []build.Result, environment string) removedManifest {
	own := map[object.Ref]bool{}
	for _, e := range rec.Entries {
		if !e.IsOnlyOfOthers(environment) {
			own[e.Key.Ref()] = true
		}
	}
	m := removedManifest{record: rec, objects: len(own)}
	for _, r := range results {
		built := 0
		for _, o := range r.Objects {
			if e, ok := rec.Find(o.Ref()); ok && own[e.Key.Ref()] {
				built++
			}
		}
		if built > m.inherited {
			m.heir, m.inherited = r.Manifest, built
		}
	}
	return m
}

// useRenamedRecords gives each manifest without a record the record of its former name. The run
// compares with that record and writes it, so a chart is upgraded instead of installed. It reports
// whether there is such a manifest.
func (p *Prepared) useRenamedRecords(ctx context.Context) (found bool) {
	isNew := func(name string) bool { return p.records[name] != nil && !p.records[name].Exists }
	if slices.ContainsFunc(slices.Collect(maps.Keys(p.loaded.Selected)), isNew) {
		p.findRemovedManifests(ctx)
	}
	for _, m := range p.removed {
		if m.isRenamed() && isNew(m.heir) {
			p.records[m.heir], found = m.record, true
		}
	}
	return found
}

// announceRemovedManifests adds renames and warnings to a plan. An unchanged run only looks for removed
// manifests if it prunes.
func (p *Prepared) announceRemovedManifests(ctx context.Context, current *plan.Plan, prunes bool) {
	if prunes || hasWrites(current) {
		p.findRemovedManifests(ctx)
	}
	if p.searchErr != nil && prunes {
		current.Notes = append(current.Notes, fmt.Sprintf("removed manifests are not checked: %v", p.searchErr))
	}
	for _, m := range p.removed {
		renames := p.describeReleaseRenames(m)
		current.Warnings = append(current.Warnings, renames...)
		i := slices.IndexFunc(current.Manifests, func(planned plan.Manifest) bool { return planned.Name == m.heir })
		switch {
		case len(renames) > 0 && m.inherited == 0: // advice to destroy it would hit the release that is meant to stay
		case !m.isRenamed():
			current.Warnings = append(current.Warnings, p.describeRemoved(m))
		case i >= 0:
			heir := &current.Manifests[i]
			heir.FormerNames = append(heir.FormerNames, m.record.Manifest)
			heir.Repair = "renamed from " + wording.List(heir.FormerNames, len(heir.FormerNames))
		}
	}
}

func (p *Prepared) describeRemoved(m removedManifest) string {
	name, program, cluster := m.record.Manifest, p.host.Program, p.host.ClusterFlags(p.loaded.Target())
	text := fmt.Sprintf("manifest %s was removed from %s, and its record still lists %s", name, p.loaded.File.Path, wording.Count(m.objects, "object"))
	if rec := p.records[m.heir]; rec != nil && !rec.Exists {
		return fmt.Sprintf("%s. Manifest %s builds %d of them. If it is the new name, first run: %s state rename %s %[2]s%[6]s",
			text, m.heir, m.inherited, program, name, cluster)
	}
	flags := ""
	if environment := p.loaded.source.Environment; environment != "" {
		flags = " -e " + environment
	}
	if p.loaded.File.Path != DefaultFile {
		flags += " -f " + p.loaded.File.Path
	}
	advice := "To delete them"
	if m.inherited > 0 { // destroy only keeps the objects that another record already lists
		advice = fmt.Sprintf("Manifest %s builds %d of them, so apply it first. To delete the others", m.heir, m.inherited)
	}
	return fmt.Sprintf("%s. %s, run: %s=true %s destroy --manifest %s%s%s", text, advice, DestroyVariable, program, name, flags, cluster)
}

// describeReleaseRenames warns if a new manifest would install a release in place of one that was named
// after the removed manifest.
func (p *Prepared) describeReleaseRenames(m removedManifest) []string {
	old := m.record.Manifest
	if !slices.ContainsFunc(m.record.Renderings, func(r state.Rendering) bool { return r.Release == old }) {
		return nil
	}
	var out []string
	for _, r := range p.results {
		isNew := p.records[r.Manifest].Manifest == old || !p.records[r.Manifest].Exists
		if isNew && slices.ContainsFunc(r.Releases, func(release build.Release) bool { return release.Name == r.Manifest }) {
			out = append(out, fmt.Sprintf("manifest %s installs a new release %[1]s. If it is the new name of manifest %s, keep that release with helm.release: %[2]s", r.Manifest, old))
		}
	}
	return out
}

// finishRenames renames the records after the run has written them.
func (r *Run) finishRenames(ctx context.Context) error {
	var failed []error
	for _, m := range r.planned.Plan.Manifests {
		for _, former := range m.FormerNames {
			failed = append(failed, r.host.Rename(ctx, r.planned.client, former, m.Name, nil))
		}
	}
	return errors.Join(failed...)
}
