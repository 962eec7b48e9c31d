package records

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// loadAsPreview reads a file that needs -e for its first pattern, since a user can't know the names of
// the previews. It returns loadErr if that doesn't help.
func loadAsPreview(h *input.Loader, s input.Source, loadErr error) ([]string, *input.Loaded, error) {
	declared, _ := s.Environments() // loadErr has the error
	i := slices.IndexFunc(declared, config.Environment.IsPattern)
	if i < 0 {
		return nil, nil, loadErr
	}
	s.Environment = config.ExampleName(declared[i].Name)
	names, l, err := h.FindRecorded(s)
	if err != nil {
		return nil, nil, loadErr
	}
	h.Note("%s needs an environment, so this shows the manifests of %s, in the current context", l.Path, declared[i].Name)
	l.Source.Environment = ""
	l.File = l.File.WithoutEnvironment()
	return names, l, nil
}

// ListPreviews returns the oldest record of each preview of the file, the oldest first.
func (r *Set) ListPreviews(ctx context.Context) (found []state.Header) {
	if !slices.ContainsFunc(r.loaded.File.Declared, config.Environment.IsPattern) {
		return nil
	}
	headers, _ := r.Reader.List(ctx) // Find has reported all errors but a missing right
	seen := map[string]bool{}
	for _, h := range slices.SortedStableFunc(slices.Values(headers), func(a, b state.Header) int { return a.Created.Compare(b.Created) }) {
		isOfFile := h.Project == r.loaded.Project() && (h.Project != "" || r.loaded.HasManifest(h.Manifest))
		if isOfFile && r.Store.IsPreview(h.Environment) && !seen[h.Environment] {
			found = append(found, h)
			seen[h.Environment] = true
		}
	}
	return found
}

// FindPreviewBounds returns the namespaces in which the selected environment is a guest. They are empty unless
// it is a preview. An environment that declares no namespace has those of its records.
func (k *Lookup) FindPreviewBounds(ctx context.Context) (planner.PreviewBounds, error) {
	own := k.loaded.File.Environment
	if !k.loaded.File.IsPreview(own.Name) {
		return planner.PreviewBounds{}, nil
	}
	bounds := planner.PreviewBounds{Own: own.Namespace, Hosts: map[string]string{}}
	lasting, err := k.listLasting()
	if err != nil {
		return bounds, err
	}
	headers, err := k.Reader.List(ctx)
	if err != nil && !apierrors.IsForbidden(err) {
		return bounds, err
	}
	for _, e := range lasting {
		var recorded []string
		for _, h := range headers {
			if h.Environment == e.Name && k.loaded.HasManifest(h.Manifest) {
				recorded = append(recorded, h.Namespaces...)
			}
		}
		isInOtherCluster := e.Context != "" && e.Context != k.Client.Context().Context && len(recorded) == 0
		if e.Namespace == "" {
			for _, namespace := range recorded {
				bounds.Hosts[namespace] = e.Name
			}
		} else if !isInOtherCluster || e.Namespace != own.Namespace {
			bounds.Hosts[e.Namespace] = e.Name
		}
	}
	return bounds, nil
}
