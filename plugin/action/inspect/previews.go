package inspect

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// loadAsPreview reads a file that needs -e for its first pattern, since a user can't know the names of
// the previews. It returns loadErr if that doesn't help.
func loadAsPreview(loader *input.Loader, s input.Source, loadErr error) ([]string, *input.Loaded, error) {
	declared, _ := s.Environments() // loadErr has the error
	i := slices.IndexFunc(declared, config.Environment.IsPattern)
	if i < 0 {
		return nil, nil, loadErr
	}
	s.Environment = config.ExampleName(declared[i].Name)
	names, l, err := loader.FindRecorded(s)
	if err != nil {
		return nil, nil, loadErr
	}
	loader.Note("without -e, this looks at all environments in the current context. "+
		"It may miss a manifest that the previews (%s) don't have", declared[i].Name)
	l.Source.Environment = ""
	l.File = l.File.WithoutEnvironment()
	return names, l, nil
}

// ListPreviews returns the oldest record of each preview of the file, the oldest first.
func (r *Set) ListPreviews(ctx context.Context) (found []state.Header) {
	if !slices.ContainsFunc(r.Loaded.File.Declared, config.Environment.IsPattern) {
		return nil
	}
	headers, _ := r.Reader.List(ctx) // Find has reported all errors but a missing right
	seen := map[string]bool{}
	for _, h := range slices.SortedStableFunc(slices.Values(headers), func(a, b state.Header) int { return a.Created.Compare(b.Created) }) {
		isOfFile := h.Project == r.Loaded.Project() && (h.Project != "" || r.Loaded.HasManifest(h.Manifest))
		if isOfFile && r.Store.IsPreview(h.Qualifier) && !seen[h.Qualifier] {
			found = append(found, h)
			seen[h.Qualifier] = true
		}
	}
	return found
}
