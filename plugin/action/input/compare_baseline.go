package input

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/git"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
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
	revision        *git.Tree
	notes, warnings []string
	// shared are the files that both sides read, because git doesn't track them.
	shared []string
}

// open derives the source of a baseline from the desired one.
func (b Baseline) open(ctx context.Context, desired *Loaded) (*baseline, error) {
	out := &baseline{source: desired.Source, hasFiles: len(b.Files) > 0}
	s := &out.source
	s.isBaseline = true
	s.Tags = nil
	if desired.File.DescribesProject || out.hasFiles { // buildBaseline selects the manifests. A chart needs its name
		s.Manifests = nil
	}
	s.FindUnusedValues = false
	if desired.File.DescribesProject {
		s.Files = []string{desired.File.Path}
	}
	var names []string
	if out.hasFiles {
		s.Files = b.Files
		s.Kustomize = ""
		s.Chart = builder.ChartFlags{}
		s.Overrides = override.Flags{}
		s.CreateNamespace = false
		for _, path := range b.Files {
			names = append(names, mask.BareURL(streamName(path)))
		}
		dir, found := builder.FindKustomization(b.Files[0])
		if found && len(b.Files) == 1 {
			s.Files = nil
			s.Kustomize = dir
			out.pairing = pairAndShowNamespaces
		}
	}
	if b.Environment != "" {
		if !desired.File.DescribesProject && !out.hasFiles {
			return nil, errors.New("--against-environment needs a " + DefaultFile + ": to compare two directories, use --against")
		}
		s.Environment = b.Environment
		out.pairing = pairAndIgnoreNamespaces
		names = append(names, "environment "+b.Environment)
	}
	if b.Ref != "" {
		if err := out.useRevision(ctx, b.Ref, desired.File.DescribesProject && !out.hasFiles); err != nil {
			return nil, errors.Join(fmt.Errorf("--against-ref: %w", err), out.revision.Close())
		}
		names = append(names, fmt.Sprintf("%s (%s)", b.Ref, out.revision.Commit))
	}
	if b.Environment == "" && out.lacksEnvironment() {
		out.isEmpty = true
		out.notes = append(out.notes, fmt.Sprintf("environment %s is new: commit %s doesn't have it",
			s.Environment, out.revision.Commit))
	}
	out.name = strings.Join(names, ", ")
	return out, nil
}

// useRevision makes the source read a git revision.
func (b *baseline) useRevision(ctx context.Context, ref string, isTazunaFile bool) (err error) {
	s := &b.source
	paths := s.Files
	if len(paths) == 0 {
		paths = []string{cmp.Or(s.Kustomize, s.Chart.Path(), ".")}
	}
	at := slices.IndexFunc(paths, func(path string) bool { return IsStream(path) || strings.Contains(path, "://") })
	if at >= 0 {
		return fmt.Errorf("wanted files of a git repository, found %s", mask.BareURL(streamName(paths[at])))
	}
	for _, path := range paths { // some may lie outside of the repository
		b.revision, err = git.Open(ctx, path, ref)
		if err == nil {
			break
		}
	}
	if err != nil {
		return err
	}
	s.revision = b.revision
	s.AllowEmpty = true
	s.hasNewFile = isTazunaFile && s.isNew(paths[0])
	if s.hasNewFile {
		b.notes = append(b.notes, fmt.Sprintf("commit %s has no %s, so the new one is used for its files",
			b.revision.Commit, paths[0]))
	} else {
		paths = slice.Reject(paths, b.noteIfNew)
		if len(s.Files) > 0 {
			s.Files = paths
		}
	}
	b.isEmpty = len(paths) == 0
	s.Overrides.Values = slice.Filter(s.Overrides.Values, func(path string) bool {
		if !IsStream(path) && s.isNew(path) && !b.revision.IsTracked(path) { // the pipeline has generated it
			b.shared = append(b.shared, path)
			return true
		}
		return IsStream(path) || !b.noteIfNew(path)
	})
	return nil
}

// isNew reports whether the disk has a path that the revision lacks.
func (s Source) isNew(path string) bool {
	_, err := os.Stat(path)
	return err == nil && !s.revision.Exists(path)
}

func (s Source) readOldOrNew(path string) ([]byte, error) {
	if s.isNew(path) {
		return inputfile.Read(path)
	}
	return s.revision.ReadFile(path)
}

func (b *baseline) noteIfNew(path string) (isNew bool) {
	isNew = b.source.isNew(path)
	if isNew {
		b.notes = append(b.notes, fmt.Sprintf("%s is new: commit %s doesn't have it", path, b.revision.Commit))
	}
	return isNew
}

// checkRevision returns the error that ends a comparison. A mistake in the files of a revision is only a
// warning, because the branch may repair it.
func (b *baseline) checkRevision(ctx context.Context, old side, buildErr error) error {
	if b.revision == nil {
		return buildErr
	}
	err := ctx.Err()
	if err == nil {
		err = b.revision.Err()
	}
	if err != nil && !old.lacksUnselected {
		return err
	}
	for _, path := range b.revision.ListShared() {
		if _, err := os.Stat(path); err == nil { // otherwise it was a download
			b.shared = append(b.shared, b.nameFile(path))
		}
	}
	if buildErr == nil || builder.IsUnavailable(buildErr) {
		return buildErr
	}
	b.warnings = append(b.warnings, fmt.Sprintf("%s doesn't build, so all objects are shown as new: %v",
		b.name, buildErr))
	return nil
}

// lacksEnvironment reports whether the revision has a tazuna.yaml that declares only other environments.
func (b *baseline) lacksEnvironment() bool {
	if b.revision == nil || b.source.Environment == "" || len(b.source.Files) != 1 {
		return false
	}
	data, err := b.revision.ReadText(b.source.Files[0])
	if err != nil || !config.IsTazunaFile(data) { // Load reports an error
		return false
	}
	return !config.Accepts(data, b.source.Environment)
}

// buildBaseline builds the old side. It may lack manifests and tags that the desired side selects.
func (loader *Loader) buildBaseline(ctx context.Context, b *baseline, desired *Loaded, o BuildOptions) (side, error) {
	if b.isEmpty {
		return side{}, nil
	}
	l, err := loader.Load(b.source)
	if err != nil {
		return side{}, err
	}
	names := desired.Source.Manifests
	tags := desired.Source.Tags
	if desired.File.DescribesProject && l.File.DescribesProject && len(names)+len(tags) > 0 {
		for _, m := range l.FileManifests() {
			l.Selected[m.Name] = desired.Selected[m.Name] ||
				slices.ContainsFunc(m.Tags, func(tag string) bool { return slices.Contains(tags, tag) })
		}
	}
	return loader.buildSide(ctx, l, o)
}
