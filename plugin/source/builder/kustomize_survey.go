package builder

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/git"
)

// reading is the information about a kustomization's input files, collected before
// kustomize runs.
type reading struct {
	tree *git.Tree
	// file is the kustomization file in the top directory.
	file string
	// sources are the objects in all resource files.
	sources []source
	// prefixes and suffixes are the values of namePrefix and nameSuffix.
	prefixes, suffixes []string
	// secrets are the bodies of all Secrets in the input. Their values must not appear
	// in messages.
	secrets []map[string]any
	// inlinePatches has the position of each inline patch by its text.
	inlinePatches map[string]string
	// isExcerpt is set if the kustomization is a block of file, so that its line numbers differ.
	isExcerpt bool

	// emptyFiles are resource files without any content. kustomize accepts them.
	emptyFiles []string

	// deprecations name the deprecated fields.
	deprecations []object.Warning

	// fetched is set if kustomize may fetch remote files.
	fetched bool

	// hasCharts is set if a kustomization may have helmCharts.
	hasCharts bool
	// hasSchema is set if a kustomization may have the field openapi.
	hasSchema bool

	// texts are the files that kustomize parses, by their canonical path. They may be encrypted.
	// Other files become the data of objects, so they stay as they are.
	texts map[string]bool

	// resources are the files with objects. instructions are the texts of all other files.
	resources    []resourceFile
	instructions [][]byte
	// hasUnknownFiles is set if kustomize may read other files than these.
	hasUnknownFiles bool
	// schemas is nil if kustomize gets the schemas of CRDs.
	schemas *opaqueSchemas

	seen map[string]bool
	errs []error
}

type resourceFile struct {
	path string
	data []byte
}

// survey reads the kustomization in dir and all files that it refers to, but doesn't parse the resources yet. It
// refuses duplicate keys, and remote files unless fetched is set. parseResources returns these errors.
func survey(tree *git.Tree, dir string, fetched bool) *reading {
	r := &reading{tree: tree, seen: map[string]bool{}, texts: map[string]bool{}, fetched: fetched}
	if isRemote(dir) {
		r.file = mask.BareURL(dir)
		r.recordSecret(mask.AsSecret(mask.URLSecrets(dir)))
		r.hasUnknownFiles = true
		return r
	}
	r.file = r.readDirectory(dir, false)
	return r
}

// mayInstruct reports whether a word may be in a kustomization, a patch or another file that isn't a resource.
func (r *reading) mayInstruct(word string) bool {
	return r.hasUnknownFiles || slices.ContainsFunc(r.instructions, func(text []byte) bool { return bytes.Contains(text, []byte(word)) })
}

// mayMention reports whether a word may be in any input.
func (r *reading) mayMention(word string) bool {
	return r.hasCharts || r.mayInstruct(word) ||
		slices.ContainsFunc(r.resources, func(f resourceFile) bool { return bytes.Contains(f.data, []byte(word)) })
}

// parseResources records the objects and Secrets of the resource files, and returns all errors of the survey.
func (r *reading) parseResources() error {
	for _, f := range r.resources {
		text := yamlio.NewSourceText(f.data)
		for _, d := range r.parseDocuments(f.path, r.schemas.cut(canonicalPath(r.tree, f.path), f.data)) {
			r.recordSource(d.Root, object.Origin{File: f.path, Document: d.Number}, text)
			r.keepSecrets(d.Root)
		}
	}
	return errors.Join(r.errs...)
}

// readDirectory reads the kustomization in a directory and returns the path of its file. It
// skips a directory that was read before. kustomize itself reports loops.
func (r *reading) readDirectory(dir string, plugins bool) string {
	file, err := kustomizationFile(r.tree, dir)
	if err != nil {
		r.addError(err)
		return dir
	}
	resolved, err := r.tree.Resolve(dir)
	key := fmt.Sprint(plugins, resolved)
	if err != nil || r.seen[key] {
		r.addError(err)
		return file
	}
	r.seen[key] = true
	r.hasUnknownFiles = r.hasUnknownFiles || plugins // their paths are relative to another directory
	r.texts[canonicalPath(r.tree, file)] = true
	data, err := r.readInput(file)
	r.addError(err)
	r.hasCharts = r.hasCharts || mentionsCharts(data)
	for _, d := range r.parseDocuments(file, data) {
		r.hasSchema = r.hasSchema || findValue(d.Root, "openapi") != nil
		r.noteDeprecatedFields(file, d.Root)
		kustomization{reading: r, dir: dir, file: file, plugins: plugins}.readFields(d.Root)
	}
	return file
}

func (r *reading) addError(err error) {
	if err != nil {
		r.errs = append(r.errs, err)
	}
}

func kustomizationFile(tree *git.Tree, dir string) (string, error) {
	entries, err := tree.ReadDir(dir)
	if err != nil {
		return "", err
	}
	var found []string
	for _, e := range entries {
		if isKustomization(e.Name()) {
			found = append(found, filepath.Join(dir, e.Name()))
		}
	}
	switch len(found) {
	case 0:
		return "", fmt.Errorf("%s has no kustomization.yaml", dir)
	case 1:
		return found[0], nil
	}
	return "", fmt.Errorf("%s has more than one kustomization file: %s and %s",
		dir, filepath.Base(found[0]), filepath.Base(found[1]))
}

// readInput reads a file that isn't a resource.
func (r *reading) readInput(path string) ([]byte, error) {
	data, err := r.readText(path)
	r.instructions = append(r.instructions, data)
	return data, err
}

// readText reads a regular file. A kustomization may name a device or a pipe, whose content
// might never end.
func (r *reading) readText(path string) ([]byte, error) {
	info, err := r.tree.Stat(path)
	if err == nil && !info.Mode().IsRegular() {
		err = notAFile(path)
	}
	if err != nil {
		return nil, err
	}
	return r.tree.ReadText(path)
}
