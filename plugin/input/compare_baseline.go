package input

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/gitref"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// Baseline describes how the old side of a comparison differs from the source. Its fields combine.
type Baseline struct {
	// Files replace the files of the source. They get no overrides. One directory may be a kustomization.
	Files []string
	// Environment replaces the environment of the source.
	Environment string
	// Ref is the git revision from which the files are read. "REF..." is its merge base with HEAD.
	Ref string
}

// IsSet reports whether a run compares with a baseline instead of a cluster.
func (b Baseline) IsSet() bool { return len(b.Files) > 0 || b.Environment != "" || b.Ref != "" }

// pairing decides which objects of the two sides are the same.
type pairing int

const (
	pairByName              pairing = iota // a new namespace is a deletion and a creation
	pairAndShowNamespaces                  // a new namespace is a changed field
	pairAndIgnoreNamespaces                // the namespaces are expected to differ
)

// baseline is a Baseline that is ready to be built.
type baseline struct {
	// name describes the baseline in messages.
	name    string
	source  Source
	pairing pairing
	// hasFiles is set if the baseline has other files than the source.
	hasFiles bool
	// isEmpty is set if the revision has none of the files, or lacks the environment.
	isEmpty bool
	// revision is nil for the work tree.
	revision *gitref.Copy
	notes    []string
}

// open derives the source of a baseline from the desired one.
func (b Baseline) open(ctx context.Context, desired *Loaded) (*baseline, error) {
	out := &baseline{source: desired.Source, hasFiles: len(b.Files) > 0}
	s := &out.source
	s.isBaseline, s.Manifests, s.Tags = true, nil, nil // buildBaseline selects the manifests
	s.FindUnusedValues = false
	if desired.File != nil {
		s.Files = []string{desired.File.Path}
	}
	var names []string
	if out.hasFiles {
		s.Files, s.Kustomize, s.Overrides = b.Files, "", override.Flags{}
		for _, path := range b.Files {
			names = append(names, mask.BareURL(streamName(path)))
		}
		if dir, found := build.FindKustomization(b.Files[0]); found && len(b.Files) == 1 {
			s.Files, s.Kustomize, out.pairing = nil, dir, pairAndShowNamespaces
		}
	}
	if b.Environment != "" {
		if desired.File == nil && !out.hasFiles {
			return nil, errors.New("--against-environment needs a " + DefaultFile + ": to compare two directories, use --against")
		}
		s.Environment, out.pairing = b.Environment, pairAndIgnoreNamespaces
		names = append(names, "environment "+b.Environment)
	}
	if b.Ref != "" {
		if err := out.useRevision(ctx, b.Ref); err != nil {
			return nil, errors.Join(fmt.Errorf("--against-ref: %w", err), out.close())
		}
		names = append(names, fmt.Sprintf("%s (%s)", b.Ref, out.revision.Commit))
	}
	if b.Environment == "" && out.lacksEnvironment() {
		out.isEmpty = true
		out.notes = append(out.notes, fmt.Sprintf("environment %s is new: commit %s doesn't have it", s.Environment, out.revision.Commit))
	}
	out.name = strings.Join(names, ", ")
	return out, nil
}

func (b *baseline) close() error {
	if b.revision == nil {
		return nil
	}
	return b.revision.Remove()
}

// useRevision replaces the paths of the source with those in a copy of a git revision.
func (b *baseline) useRevision(ctx context.Context, ref string) (err error) {
	s := &b.source
	paths := s.Files
	if s.Kustomize != "" {
		paths = []string{s.Kustomize}
	}
	if at := slices.IndexFunc(paths, func(path string) bool { return IsStream(path) || strings.Contains(path, "://") }); at >= 0 {
		return fmt.Errorf("wanted files of a git repository, found %s", mask.BareURL(streamName(paths[at])))
	}
	dir := paths[0]
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		dir = filepath.Dir(dir)
	}
	if b.revision, err = gitref.New(ctx, dir, ref); err != nil {
		return err
	}
	var found []string
	for _, path := range paths {
		if _, isInside := b.revision.Locate(path); !isInside {
			return fmt.Errorf("%s is outside of the git repository %s", path, b.revision.Root)
		}
		found = append(found, b.findInRevision(path)...)
	}
	b.isEmpty, s.AllowEmpty = len(found) == 0, true
	if s.Kustomize != "" && !b.isEmpty {
		s.Kustomize = found[0]
	} else {
		s.Files = found
	}
	s.Overrides.Values = b.findValuesFiles(ctx)
	return nil
}

// lacksEnvironment reports whether the revision has a tazuna.yaml that declares only other environments.
func (b *baseline) lacksEnvironment() bool {
	if b.revision == nil || b.source.Environment == "" || len(b.source.Files) != 1 {
		return false
	}
	data, err := os.ReadFile(b.source.Files[0])
	if err != nil || !config.IsTazunaFile(data) { // Load reports an error
		return false
	}
	names := config.Names(config.Environments(data))
	return len(names) > 0 && !slices.Contains(names, b.source.Environment)
}

// findInRevision returns the copy of a path, or nothing if the revision doesn't have it.
func (b *baseline) findInRevision(path string) []string {
	copied, _ := b.revision.Locate(path)
	if _, err := os.Stat(copied); errors.Is(err, fs.ErrNotExist) {
		b.notes = append(b.notes, fmt.Sprintf("%s is new: commit %s doesn't have it", path, b.revision.Commit))
		return nil
	}
	return []string{copied}
}

// findValuesFiles returns the files of --values for the revision. A file that git doesn't track, such
// as one that the pipeline has generated, is the same on both sides.
func (b *baseline) findValuesFiles(ctx context.Context) (found []string) {
	for _, path := range b.source.Overrides.Values {
		if _, isInside := b.revision.Locate(path); isInside && b.revision.IsTracked(ctx, path) {
			found = append(found, b.findInRevision(path)...)
		} else {
			found = append(found, path)
		}
	}
	return found
}

// shortenPaths replaces the paths of the copy in a text with those of the work tree.
func (b *baseline) shortenPaths(text string) string {
	if b.revision == nil {
		return text
	}
	const separator = string(filepath.Separator)
	if here, isInside := b.revision.Locate("."); isInside {
		text = strings.ReplaceAll(text, here+separator, "")
	}
	return strings.ReplaceAll(text, b.revision.Dir, b.revision.Root)
}

// buildBaseline builds the old side. It may lack manifests and tags that the desired side selects.
func (h *Loader) buildBaseline(ctx context.Context, b *baseline, desired *Loaded, o BuildOptions) (side, error) {
	if b.isEmpty {
		return side{}, nil
	}
	l, err := h.Load(b.source)
	if err != nil {
		return side{}, err
	}
	if names, tags := desired.Source.Manifests, desired.Source.Tags; desired.File != nil && len(names)+len(tags) > 0 {
		for _, m := range l.FileManifests() {
			l.Selected[m.Name] = desired.Selected[m.Name] || slices.ContainsFunc(m.Tags, func(tag string) bool { return slices.Contains(tags, tag) })
		}
	}
	return h.buildSide(ctx, l, o)
}
