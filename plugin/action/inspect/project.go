package inspect

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// addRestOfProject adds the records whose manifests the tazuna.yaml lacks without -e.
func (r *Set) addRestOfProject(ctx context.Context) error {
	headers, err := r.Reader.List(ctx)
	if apierrors.IsForbidden(err) {
		if len(r.Loaded.File.Declared) > 0 {
			r.Loader.Note("not checked: the manifests that only some environments have, because the records can't be listed. Use -e")
		}
		return nil
	}
	if err != nil {
		return err
	}
	names := sets.New[string]()
	rest := sets.New[state.Address]()
	for _, h := range headers {
		if !r.Loaded.HasManifest(h.Manifest) && r.isOfProject(h) {
			names.Insert(h.Manifest)
			rest.Insert(h.Address)
		}
	}
	for _, name := range sets.List(names) {
		found, err := r.findAddresses(ctx, name)
		if err != nil {
			return err
		}
		r.Records = append(r.Records, slice.Filter(found, rest.Has)...)
	}
	return nil
}

// coversProject reports whether the user has named neither a manifest nor an environment of the tazuna.yaml.
func (r *Set) coversProject() bool {
	return r.Loaded.File.DescribesProject && r.environment == "" && len(r.Loaded.Source.Manifests) == 0
}

// isOfProject reports whether the tazuna.yaml selects a record when it is read for that record's environment.
func (r *Set) isOfProject(h state.Header) bool {
	tags := r.Loaded.Source.Tags
	switch {
	case !r.coversProject(), r.IsOfOtherProject(h):
		return false
	case r.scope.HasWholeProject && h.Project != "" && len(tags) == 0:
		return true
	case h.Qualifier == "":
		return false
	}
	l, err := r.LoadEnvironment(h.Qualifier)
	if err != nil {
		r.Loader.Warn("not checked: whether manifest %s belongs to this file: %v", h.Address, err)
	}
	if l == nil {
		return false
	}
	m, isInFile := l.File.FindManifest(h.Manifest)
	return isInFile && (len(tags) == 0 || sets.New(m.Tags...).HasAny(tags...))
}

// addDeclaredNamespaces adds the records of the environments that have a recordNamespace.
func (r *Set) addDeclaredNamespaces(ctx context.Context, names []string) error {
	for _, e := range r.Loaded.File.Declared {
		if e.RecordNamespace == "" || e.IsPattern() {
			continue
		}
		headers, err := r.ListOtherNamespaces(ctx, e.RecordNamespace)
		if apierrors.IsForbidden(err) {
			r.Loader.Note("not checked: environment %s, because the records in namespace %s can't be listed", e.Name, e.RecordNamespace)
			continue
		}
		if err != nil {
			return err
		}
		r.addFromOtherNamespaces(ctx, headers, names)
	}
	return nil
}
