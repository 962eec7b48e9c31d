package git

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// node is a file, link or directory of a Tree. It implements fs.FileInfo without size and time.
type node struct {
	// path is absolute, and has no links above its last element.
	path   string
	mode   fs.FileMode
	parent *node
	// repository is nil for a node that is read from the disk. name is the path in it.
	repository *repository
	name       string
	// id is the git object. It is empty for a directory that only has ignored files.
	id          string
	isSubmodule bool
	// children has nil for a name that doesn't exist.
	children map[string]*node
}

func (n *node) Name() string      { return filepath.Base(n.path) }
func (n *node) Mode() fs.FileMode { return n.mode }
func (n *node) IsDir() bool       { return n.mode.IsDir() }
func (*node) Size() int64         { return 0 }
func (*node) ModTime() time.Time  { return time.Time{} }
func (*node) Sys() any            { return nil }

const (
	submoduleMode = "160000"
	maxLinks      = 40
)

var gitModes = map[string]fs.FileMode{
	"40000":       fs.ModeDir,
	"040000":      fs.ModeDir,
	submoduleMode: fs.ModeDir,
	"120000":      fs.ModeSymlink,
	"100755":      0o100,
}

func (n *node) newChild(name string, mode fs.FileMode) *node {
	return &node{
		path:       filepath.Join(n.path, name),
		mode:       mode,
		parent:     n,
		repository: n.repository,
		name:       path.Join(n.name, name),
	}
}

// walk returns the node for a path from a directory, and follows all links. It returns nil for a missing path.
func (t *Tree) walk(at *node, path string, links int) (_ *node, err error) {
	volume := filepath.VolumeName(path)
	if filepath.IsAbs(path) {
		at = &node{path: volume + string(filepath.Separator), mode: fs.ModeDir}
		path = path[len(volume):]
	}
	for name := range strings.SplitSeq(filepath.ToSlash(path), "/") {
		at, err = t.findChild(at, name)
		if at != nil && at.mode&fs.ModeSymlink != 0 {
			var target string
			target, err = at.readLink()
			if err != nil {
				return nil, err
			}
			if links == maxLinks {
				return nil, nil
			}
			at, err = t.walk(at.parent, target, links+1)
		}
		if err != nil {
			return nil, err
		}
		if at == nil {
			return nil, nil
		}
	}
	return at, nil
}

func (n *node) readLink() (string, error) {
	if n.repository == nil {
		return os.Readlink(n.path)
	}
	target, err := n.repository.readObject(n.id)
	return string(target), err
}

func (t *Tree) findChild(dir *node, name string) (child *node, err error) {
	switch name {
	case "", ".":
		return dir, nil
	case "..":
		return cmp.Or(dir.parent, dir), nil
	}
	if err := t.readChildren(dir); err != nil {
		return nil, err
	}
	child, isKnown := dir.children[name]
	if !isKnown && dir.IsDir() {
		child, err = t.findOnDisk(dir, name)
		dir.children[name] = child
	}
	return child, err
}

// readChildren reads a directory of the revision once.
func (t *Tree) readChildren(dir *node) (err error) {
	if dir.children != nil {
		return nil
	}
	if dir.isSubmodule {
		if err := t.enterSubmodule(dir); err != nil {
			return err
		}
	}
	var data []byte
	if dir.id != "" && dir.IsDir() {
		data, err = dir.repository.readObject(dir.id + "^{tree}")
		if err != nil {
			return err
		}
	}
	dir.children = map[string]*node{}
	for size := len(dir.id) / 2; len(data) > 0; { // each entry is "MODE NAME\0ID"
		head, rest, _ := bytes.Cut(data, []byte{0})
		mode, name, _ := strings.Cut(string(head), " ")
		if len(rest) < size || name != filepath.Base(name) || name == ".." {
			return errors.New("git has an invalid tree for it")
		}
		child := dir.newChild(name, gitModes[mode]|0o600)
		child.id = hex.EncodeToString(rest[:size])
		child.isSubmodule = mode == submoduleMode
		dir.children[name] = child
		data = rest[size:]
	}
	return nil
}

func (t *Tree) enterSubmodule(dir *node) error {
	entries, err := os.ReadDir(dir.path)
	if err == nil && len(entries) == 0 {
		dir.id = "" // it is empty in the work tree too
		return nil
	}
	if !isRepository(dir.path) {
		return errors.New("it was a submodule, and this clone lacks its repository: " +
			"check out the old revision in another directory, and use --against")
	}
	r, err := findRepository(dir.repository.ctx, dir.path)
	if err != nil {
		return err
	}
	r.commit = dir.id
	dir.repository = r
	dir.name = ""
	dir.isSubmodule = false
	t.repositories = append(t.repositories, r)
	return nil
}

func isRepository(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, ".git"))
	return err == nil
}

// findOnDisk returns the node for a name that the revision doesn't have, or nil if it is new.
func (t *Tree) findOnDisk(dir *node, name string) (*node, error) {
	info, err := os.Lstat(filepath.Join(dir.path, name))
	if err != nil || name == ".git" {
		return nil, nil //nolint:nilerr // it doesn't exist
	}
	child := dir.newChild(name, info.Mode())
	if dir.repository == nil {
		if isSameFile(info, t.root.path) {
			t.root.parent = dir
			return t.root, nil
		}
		return child, nil
	}
	for other, n := range dir.children { // the disk may ignore case
		if n != nil && strings.EqualFold(name, other) && isSameFile(info, n.path) {
			return n, nil
		}
	}
	isIgnored, err := dir.repository.isIgnored(child.name)
	if isIgnored || err != nil {
		child.repository = nil
		return child, err
	}
	if !info.IsDir() || isRepository(child.path) {
		return nil, nil
	}
	below, err := t.listChildren(child)
	if len(below) == 0 {
		return nil, err
	}
	return child, nil
}

func isSameFile(info fs.FileInfo, path string) bool {
	other, err := os.Lstat(path)
	return err == nil && os.SameFile(info, other)
}

// listChildren returns the entries of a directory, sorted by name.
func (t *Tree) listChildren(dir *node) (all []*node, err error) {
	if err := t.readChildren(dir); err != nil {
		return nil, err
	}
	current, err := os.ReadDir(dir.path)
	if err != nil && dir.repository == nil {
		return nil, err
	}
	for _, e := range current {
		if _, err := t.findChild(dir, e.Name()); err != nil {
			return nil, err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(dir.children)) {
		n := dir.children[name]
		if n != nil && n.Name() == name {
			all = append(all, n)
		}
	}
	return all, nil
}
