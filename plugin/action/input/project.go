package input

import (
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Project returns spec.project of the tazuna.yaml. It distinguishes several files for one cluster.
func (l *Loaded) Project() string {
	return l.File.Tazuna.Spec.Project
}

// HasManifest reports whether the tazuna.yaml has a manifest of this name.
func (l *Loaded) HasManifest(manifest string) bool {
	_, found := l.File.FindManifest(manifest)
	return found
}

// CheckOwnsRecord refuses to destroy a record that may belong to another file. The file must have
// the manifest, or the record must have the same project.
func (l *Loaded) CheckOwnsRecord(rec *state.Record) error {
	sameProject := l.Project() != "" && l.Project() == rec.Project
	if !l.File.DescribesProject || sameProject || l.HasManifest(rec.Manifest) {
		return nil
	}
	whose := "and its record belongs to no project"
	if rec.Project != "" {
		whose = "and its record belongs to project " + rec.Project
	}
	return host.Refuse("%s doesn't name manifest %s, %s, so another file may own it. Nothing was deleted. "+
		"To delete it anyway, run this command without -f in a directory without a %s", l.File.Path, rec.Manifest, whose, DefaultFile)
}

// CheckMayPrune refuses to delete the objects of a project if the files belong to no project.
func (l *Loaded) CheckMayPrune(records map[string]*state.Record) error {
	for _, name := range slices.Sorted(maps.Keys(records)) {
		rec := records[name]
		if !l.File.DescribesProject && rec.Project != "" {
			return host.Refuse("the record of manifest %s belongs to project %s, but these files aren't part of a %s, so --prune would delete that project's objects: use another manifest name, or --prune=false",
				rec.Manifest, rec.Project, DefaultFile)
		}
	}
	return nil
}

// FailOn returns the checks that the user has named, in the tazuna.yaml and with the flag.
func (l *Loaded) FailOn(flag failon.List) failon.List {
	return l.File.Tazuna.Spec.FailOn.Then(flag)
}
