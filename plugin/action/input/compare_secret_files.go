package input

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
)

// unreadFileKind is the kind under which a comparison lists a file whose secret values it can't read.
// As an object, the file counts in every view and in the exit code.
const unreadFileKind = "EncryptedFile"

// compareSecretFiles returns an object for each side of a changed file that a side couldn't read, and
// a note about all unread files.
func (b *baseline) compareSecretFiles(desired, old []builder.SecretFile) (desiredFiles, oldFiles []object.Object, notes []string) {
	unread := map[string]bool{}
	index := func(files []builder.SecretFile) map[string]string {
		digests := map[string]string{}
		for _, f := range files {
			name := b.nameFile(f.Path)
			digests[name] = f.Digest
			if !f.IsRead {
				unread[name] = true
			}
		}
		return digests
	}
	now := index(desired)
	was := index(old)
	names := slices.Sorted(maps.Keys(unread))
	for _, name := range names {
		switch {
		case now[name] == was[name]:
		case was[name] == "":
			desiredFiles = append(desiredFiles, describeUnreadFile(name, "not shown"))
		case now[name] == "":
			oldFiles = append(oldFiles, describeUnreadFile(name, "not shown"))
		default:
			oldFiles = append(oldFiles, describeUnreadFile(name, "not shown"))
			desiredFiles = append(desiredFiles, describeUnreadFile(name, "changed, not shown"))
		}
	}
	if len(names) > 0 {
		notes = []string{"the secret values of " + strings.Join(names, ", ") + " can't be read here, so placeholders stand for them. " +
			"Objects that depend on these values may differ in other ways than shown"}
	}
	return desiredFiles, oldFiles, notes
}

// nameFile returns the same name for a file in the work tree and in the revision.
func (b *baseline) nameFile(path string) string {
	path = b.revision.RestorePaths(path)
	wd, err := os.Getwd()
	if err == nil {
		wd, err = filepath.EvalSymlinks(wd)
	}
	relative, relErr := filepath.Rel(wd, path)
	if err == nil && relErr == nil {
		path = relative
	}
	return filepath.ToSlash(path)
}

func describeUnreadFile(name, content string) object.Object {
	return object.Object{
		Body: map[string]any{
			"apiVersion": plan.APIVersion,
			"kind":       unreadFileKind,
			"metadata":   map[string]any{"name": name},
			"content":    content,
		},
		Origin: object.Origin{File: name},
	}
}
