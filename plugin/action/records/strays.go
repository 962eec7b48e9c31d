package records

import (
	"context"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/targeting"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// FindStrays returns the other records of a manifest that -e can't select. They have no environment, or
// one that the file no longer declares. A preview has none, since it never takes over a record.
func (k *Lookup) FindStrays(rec *state.Record) []state.Address {
	return slice.Filter(rec.Siblings, func(at state.Address) bool {
		if k.Store.IsPreview(rec.Qualifier) || k.Store.IsPreview(at.Qualifier) {
			return false
		}
		_, isDeclared := k.Store.Namespaces[at.Qualifier]
		if isDeclared || at.Qualifier == "" || !k.Loaded.File.DescribesProject {
			return at.Qualifier == ""
		}
		l, err := k.LoadEnvironment(at.Qualifier) // its name may be a template
		return l == nil && err == nil
	})
}

// Continue returns a new record of an environment with the entries of a stray record, if the files build
// that record's objects. Otherwise it returns nil.
func (k *Lookup) Continue(ctx context.Context, rec *state.Record, objects []object.Object) (*state.Record, error) {
	var built []object.Ref
	for _, o := range objects {
		built = append(built, o.Ref())
	}
	for _, at := range k.FindStrays(rec) {
		old, err := k.Reader.Read(ctx, at)
		if err != nil {
			return nil, err
		}
		next := rec.Continue(old, built, k.Loaded.File.Environment.Namespace)
		if next != nil {
			return next, nil
		}
	}
	return nil, nil
}

// DescribeStrays returns a text for each result of FindStrays, with the command that renames the record.
func (k *Lookup) DescribeStrays(rec *state.Record) (texts []string) {
	for _, at := range k.FindStrays(rec) {
		q := k.NewRequest(targeting.Show, at.Manifest)
		q.Qualifier = &at.Qualifier
		command := q.Describe(state.Header{Address: at}).Command("state rename", rec.Address().String())
		texts = append(texts, fmt.Sprintf("manifest %s also has a record %s, whose objects stay. If they belong to %s, run: %s",
			rec.Manifest, DescribeStray(at.Qualifier), rec.Qualifier, command))
	}
	return texts
}

// DescribeStray completes the words "a record …".
func DescribeStray(environment string) string {
	if environment == "" {
		return "without an environment"
	}
	return "of the former environment " + environment
}

// Orphans returns the records of the file's project whose manifests aren't in the file. For a file without
// a project, they may belong to other files. If the source selects only some manifests, the result is empty.
func (k *Lookup) Orphans(ctx context.Context) []state.Address {
	s := k.Loaded.Source
	if !k.Loaded.File.DescribesProject || len(s.Manifests) > 0 || len(s.Tags) > 0 {
		return nil
	}
	found, err := k.FindRemoved(ctx)
	if err != nil {
		k.Loader.Note("can't find the manifests that were removed from the file: %v", err)
	}
	return found
}

// FindRemoved returns the records of the project whose own environment's files lack their manifest. With
// -e, it omits those of other environments.
func (k *Lookup) FindRemoved(ctx context.Context) (found []state.Address, err error) {
	headers, err := k.Reader.List(ctx)
	selected := k.Loaded.Source.Environment
	for _, h := range headers {
		isOfOtherEnvironment := selected != "" && h.Qualifier != "" && h.Qualifier != selected
		if h.Project != k.Loaded.Project() || k.Loaded.HasManifest(h.Manifest) || isOfOtherEnvironment {
			continue
		}
		if h.Qualifier != selected && (k.Store.IsPreview(selected) || k.Store.IsPreview(h.Qualifier)) {
			continue // the files of a preview are those of another branch
		}
		environments := []string{h.Qualifier}
		isRemoved := true
		if h.Qualifier == "" {
			environments = k.Loaded.File.Tazuna.Spec.Environments
		}
		for _, name := range environments {
			if name != selected && isRemoved {
				l, err := k.LoadEnvironment(config.ExampleName(name))
				if err != nil {
					return nil, err
				}
				isRemoved = l == nil || !l.HasManifest(h.Manifest)
			}
		}
		if isRemoved {
			found = append(found, h.Address)
		}
	}
	return found, err
}

// IsOfOtherInstallation reports whether the command means another installation of the record's project.
func (k *Lookup) IsOfOtherInstallation(ctx context.Context, rec *state.Record) (bool, error) {
	headers, err := k.Reader.List(ctx)
	if err != nil {
		return false, err
	}
	return k.NewRequest(targeting.Build, rec.Manifest).IsOfOtherInstallation(rec.Header(), headers), nil
}
