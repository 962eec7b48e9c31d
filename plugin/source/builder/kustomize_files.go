package builder

import (
	"io/fs"
	"path/filepath"

	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/git"
)

// overlayFS is the disk as kustomize sees it, with some files in memory.
type overlayFS struct {
	filesys.FileSystem
	tree *git.Tree
	// files replace or add files, by their canonical path. nil hides a file.
	files map[string][]byte
	// listeners are called when kustomize reads a file.
	listeners map[string]func()
	// convert changes a file of the disk. It may be nil.
	convert func(path string, data []byte) ([]byte, error)
	// readErr is the error of convert. kustomize reports an unreadable kustomization as missing.
	readErr error
}

func newOverlay(tree *git.Tree) *overlayFS {
	return &overlayFS{
		FileSystem: filesys.MakeFsOnDisk(),
		tree:       tree,
		files:      map[string][]byte{},
		listeners:  map[string]func(){},
	}
}

// notify adds an empty file, and calls a function when kustomize reads it.
func (o *overlayFS) notify(path string, listener func()) {
	o.files[path] = []byte{}
	o.listeners[path] = listener
}

func (o *overlayFS) CleanedAbs(path string) (filesys.ConfirmedDir, string, error) {
	if _, added := o.files[path]; added {
		return filesys.ConfirmedDir(filepath.Dir(path)), filepath.Base(path), nil
	}
	resolved, err := o.tree.Resolve(path)
	info, statErr := o.tree.Stat(resolved)
	if err == nil && statErr == nil && !info.IsDir() {
		return filesys.ConfirmedDir(filepath.Dir(resolved)), filepath.Base(resolved), nil
	}
	return filesys.ConfirmedDir(resolved), "", err
}

func (o *overlayFS) ReadFile(path string) ([]byte, error) {
	listener := o.listeners[path]
	if listener != nil {
		listener()
	}
	switch data, added := o.files[path]; {
	case data != nil:
		return data, nil
	case added:
		return nil, fs.ErrNotExist
	}
	data, err := o.tree.ReadFile(path)
	if err != nil {
		return data, err
	}
	if o.convert == nil {
		return data, nil
	}
	data, err = o.convert(path, data)
	if err != nil {
		o.readErr = err
	}
	return data, err
}

// canonicalPath returns a path as kustomize reads it. kustomize reports a path that doesn't exist.
func canonicalPath(tree *git.Tree, path string) string {
	if resolved, err := tree.Resolve(path); err == nil {
		return resolved
	}
	return path
}
