package run

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// FindRecorded returns the manifests for a command that only reads records: those of the file, or
// those of --manifest, which may be missing in the file. The result is empty if the source has
// neither. The Loaded is for the guards of the file.
func (h *Host) FindRecorded(s Source) ([]string, *Loaded, error) {
	if s.IsEmpty() {
		return s.selectRecordsByName()
	}
	file := s
	byName := len(s.Manifests) > 0 && len(s.Tags) == 0 && s.Kustomize == ""
	if byName {
		file.Manifests = nil // they may have been removed from the file
	}
	l, err := h.Load(file)
	switch {
	case err != nil:
		return nil, nil, err
	case l.File == nil:
		return s.selectRecordsByName()
	case byName:
		names, _, err := s.selectRecordsByName()
		l.source = s
		return names, l, err
	}
	var names []string
	for _, m := range l.Manifests {
		if l.Selected[m.Name] && !slices.Contains(names, m.Name) {
			names = append(names, m.Name)
		}
	}
	return names, l, nil
}

// IsEmpty reports whether the source has no file and there is no default file.
func (s Source) IsEmpty() bool {
	if len(s.Files) > 0 || s.Kustomize != "" {
		return false
	}
	if s.Generated != nil {
		return true
	}
	_, err := os.Stat(DefaultFile)
	return errors.Is(err, os.ErrNotExist)
}

// selectRecordsByName returns the manifests of --manifest.
func (s Source) selectRecordsByName() ([]string, *Loaded, error) {
	if len(s.Tags) > 0 {
		return nil, nil, errors.New("--tags selects manifests of a tazuna.yaml, but no such file is given")
	}
	for _, name := range s.Manifests {
		if err := config.CheckName(name); err != nil {
			return nil, nil, fmt.Errorf("--manifest: %w", err)
		}
	}
	return s.Manifests, &Loaded{source: s}, nil
}

// Orphans returns the recorded manifests of the file's project that no environment has. For a file
// without a project, these are all records without a project, although they may belong to other
// files. If the source selects only some manifests, there are no orphans.
func (h *Host) Orphans(ctx context.Context, store *state.Store, l *Loaded) []string {
	if len(l.source.Manifests) > 0 || len(l.source.Tags) > 0 {
		return nil
	}
	projects, err := store.Projects(ctx)
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(projects)), func(name string) bool { return projects[name] != l.project() })
	if err == nil {
		names, err = h.withoutDeclared(l, names)
	}
	if err != nil {
		h.Note("can't find the manifests that were removed from the file: %v", err)
	}
	return names
}
