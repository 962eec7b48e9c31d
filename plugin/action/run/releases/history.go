package releases

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/saved"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// history tells charts whether they are installed or upgraded. It implements builder.History for one
// manifest. A saved plan takes precedence over the record.
type history struct {
	set      Set
	manifest string
	// namespace is that of the run.
	namespace string
}

// History returns how the releases of a manifest were rendered before.
func (s Set) History(manifest, namespace string) builder.History {
	return history{s, manifest, namespace}
}

func (h history) key(r builder.Release) helm.Key {
	r.RunNamespace = h.namespace
	return newKey(r)
}

// Revision implements builder.History.
func (h history) Revision(r builder.Release) (revision int, known bool) {
	if s, ok := h.findSaved(r); ok {
		return s.Revision, s.Exists
	}
	rec := h.set.Records[h.manifest]
	if !hasReleases(rec) {
		return 1, false
	}
	last, recorded := rec.Rendering(r.Name, r.Namespace)
	if recorded && last.Inputs == r.Inputs && !h.set.mustUpgrade(h.manifest, r) {
		return last.Revision, true
	}
	if recorded { // the revision is 0 if the program helmfile has rendered the release
		return max(last.Revision, 1) + 1, true
	}
	return 1, false
}

// Exists implements builder.History. A release that Helm has installed exists too.
func (h history) Exists(ctx context.Context, r builder.Release) (bool, error) {
	if s, ok := h.findSaved(r); ok {
		return s.Exists, nil
	}
	if isInstalled(h.set.Records[h.manifest], r) {
		return true, nil
	}
	key := h.set.StorageNamespaces.Locate(h.key(r))
	listed, err := h.set.findListedIn(ctx, key.Namespace, key.Name)
	return listed[key] > 0, err
}

// HelmRevision implements builder.History. It is 0 if the user may not read Helm's releases.
func (h history) HelmRevision(ctx context.Context, r builder.Release) (int, error) {
	last, recorded := findRendering(h.set.Records[h.manifest], r)
	_, isSaved := h.findSaved(r)
	if isSaved || (recorded && last.Inputs == r.Inputs) {
		return 0, nil
	}
	revision, err := storage.FindLastRevision(ctx, h.set.Client, h.set.StorageNamespaces.Locate(h.key(r)))
	if cluster.IsFailedRead(err) {
		return 0, fmt.Errorf("read Helm's revisions: %w", err)
	}
	return revision, nil
}

// HasOtherInputs implements builder.History.
func (h history) HasOtherInputs(r builder.Release) bool {
	last, recorded := findRendering(h.set.Records[h.manifest], r)
	return h.set.Selected[h.manifest] && (!recorded || last.Inputs != r.Inputs)
}

// findRendering returns the last rendering of a release. rec may be nil.
func findRendering(rec *state.Record, r builder.Release) (last state.Rendering, recorded bool) {
	if rec == nil {
		return state.Rendering{}, false
	}
	return rec.Rendering(r.Name, r.Namespace)
}

func (h history) findSaved(r builder.Release) (saved.Release, bool) {
	for _, s := range h.set.Saved {
		if s.Manifest == h.manifest && s.Name == r.Name && s.Namespace == r.Namespace {
			return s, true
		}
	}
	return saved.Release{}, false
}

// ToSave returns the releases for a saved plan.
func (s Set) ToSave() []saved.Release {
	var out []saved.Release
	for _, result := range s.Results {
		for _, r := range result.Releases {
			if s.Selected[result.Manifest] && r.Revision > 0 {
				out = append(out, saved.Release{
					Manifest:  result.Manifest,
					Name:      r.Name,
					Namespace: r.Namespace,
					Revision:  r.Revision,
					Exists:    r.Exists,
				})
			}
		}
	}
	return out
}

// Renderings returns the release data to store in the record of a manifest. It is nil for a
// manifest that wasn't built.
func (s Set) Renderings(manifest string) []state.Rendering {
	result, _ := s.findResult(manifest)
	var out []state.Rendering
	packer := hookPacker{hasher: s.Hasher}
	for _, r := range result.Releases {
		next := state.Rendering{
			Release:    r.Name,
			Namespace:  r.Namespace,
			Revision:   r.Revision,
			Inputs:     r.Inputs,
			EmptyFiles: baseNames(result.EmptyValues),
			Hooks:      s.hashHooks(r),
			HookBodies: packer.pack(r.Hooks),
			Overrides:  s.hashOverrides(r),
			Chart:      r.Chart.Name,
			Version:    r.Chart.Version,
		}
		next.UnusedValues = s.hashUnusedValues(manifest, r)
		if !r.Exists && s.Listed[newKey(r)] > 0 { // this chart doesn't read the revision, but a later version may
			next.Revision = max(next.Revision, s.Listed[newKey(r)]+1)
		}
		out = append(out, next)
	}
	return out
}

// FindNewlyEmpty returns the values files without content that may have switched objects off. A file
// doesn't count if it was empty at the last apply too, or if chart and values are unchanged.
func (s Set) FindNewlyEmpty() (files []string) {
	for _, result := range s.Results {
		rec := s.Records[result.Manifest]
		for _, file := range result.EmptyValues {
			isNewlyEmpty := func(r builder.Release) bool {
				last, _ := rec.Rendering(r.Name, r.Namespace)
				return last.Inputs != r.Inputs && !slices.Contains(last.EmptyFiles, filepath.Base(file))
			}
			if rec != nil && rec.Exists && s.Selected[result.Manifest] && slices.ContainsFunc(result.Releases, isNewlyEmpty) {
				files = append(files, file)
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(files)))
}

// baseNames returns names that don't depend on the working directory.
func baseNames(paths []string) (names []string) {
	for _, path := range paths {
		names = append(names, filepath.Base(path))
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// maxUnusedValues limits the size of a rendering.
const maxUnusedValues = 200

// hashUnusedValues keeps the recorded hashes for the same inputs, since a build then doesn't look for unused keys.
func (s Set) hashUnusedValues(manifest string, r builder.Release) (hashes []string) {
	if last, recorded := findRendering(s.Records[manifest], r); recorded && last.Inputs == r.Inputs {
		return last.UnusedValues
	}
	for _, note := range r.UnusedValues[:min(len(r.UnusedValues), maxUnusedValues)] {
		hashes = append(hashes, state.HashUnusedValue(note))
	}
	return hashes
}
