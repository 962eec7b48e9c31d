package run

import (
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// project returns spec.project of the tazuna.yaml. It distinguishes several files for one cluster.
func (l *Loaded) project() string {
	if l.File == nil {
		return ""
	}
	return l.File.Tazuna.Spec.Project
}

// hasManifest reports whether the tazuna.yaml has a manifest of this name.
func (l *Loaded) hasManifest(manifest string) bool {
	return slices.ContainsFunc(l.fileManifests(), func(m config.Manifest) bool { return m.Name == manifest })
}

// checkProject refuses the record of another project. Otherwise the run would delete its objects,
// since they aren't in this file.
func (l *Loaded) checkProject(rec *state.Record) error {
	if l.File == nil || rec.Project == "" || rec.Project == l.project() {
		return nil
	}
	if l.project() == "" {
		return refusal("%s: the record of manifest %s belongs to project %s, but this file has no spec.project: rename the manifest, or add spec.project: %s if the file belongs to that project",
			l.File.Path, rec.Manifest, rec.Project, rec.Project)
	}
	return refusal("%s: the record of manifest %s belongs to project %s, but this file belongs to project %s: rename the manifest, or if the project was renamed, run state migrate --project %s %s",
		l.File.Path, rec.Manifest, rec.Project, l.project(), l.project(), rec.Manifest)
}

// checkMayPrune refuses to delete the objects of a project if the files belong to no project.
func (p *Prepared) checkMayPrune() error {
	for _, name := range slices.Sorted(maps.Keys(p.records)) {
		if rec := p.records[name]; p.loaded.File == nil && rec.Project != "" {
			return refusal("the record of manifest %s belongs to project %s, but these files aren't part of a %s, so --prune would delete that project's objects: use another --manifest, or omit --prune",
				rec.Manifest, rec.Project, DefaultFile)
		}
	}
	return nil
}

// checkOwnsRecord refuses to destroy a record that may belong to another file. The file must have
// the manifest, or the record must have the same project.
func (l *Loaded) checkOwnsRecord(rec *state.Record) error {
	sameProject := l.project() != "" && l.project() == rec.Project
	if l.File == nil || sameProject || l.hasManifest(rec.Manifest) {
		return nil
	}
	whose := "and its record belongs to no project"
	if rec.Project != "" {
		whose = "and its record belongs to project " + rec.Project
	}
	return refusal("%s doesn't name manifest %s, %s, so another file may own it. Nothing was deleted. "+
		"To delete it anyway, run destroy --manifest %s without -f in a directory without a %s", l.File.Path, rec.Manifest, whose, rec.Manifest, DefaultFile)
}
