package git

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
)

// Tree is the disk at a revision. A nil *Tree is the disk as it is. Its methods work like those of package os,
// and are safe for concurrent use.
type Tree struct {
	// Commit is the abbreviated hash of the revision.
	Commit string

	mu           sync.Mutex
	root         *node
	repositories []*repository
	shared       map[string]bool
	err          error
	// copyDir is the directory of Copy, or "".
	copyDir string
}

// Open returns a revision of the repository that contains a path. "REF..." is the merge base of REF and HEAD.
// The caller must close it.
func Open(ctx context.Context, path, ref string) (*Tree, error) {
	r, err := findRepository(ctx, path)
	if err != nil {
		return nil, err
	}
	t := &Tree{
		root:         &node{path: r.root, mode: fs.ModeDir, repository: r},
		repositories: []*repository{r},
		shared:       map[string]bool{},
	}
	t.Commit, err = r.resolve(ref)
	if err != nil {
		return t, err
	}
	r.commit, err = r.readLine("rev-parse", t.Commit)
	t.root.id = r.commit
	return t, err
}

// Close ends the commands of git, and deletes the copy.
func (t *Tree) Close() error {
	if t == nil {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, r := range t.repositories {
		for name := range r.batches {
			_ = r.stop(name) // all answers were read, and check-ignore exits with 1 if nothing is ignored
		}
	}
	return os.RemoveAll(t.copyDir)
}

// Err returns the first failure to read the revision. A build may have mistaken it for a missing file.
func (t *Tree) Err() error { return t.err }

// ListShared returns the paths that were read from the disk, because git ignores them or they are outside.
func (t *Tree) ListShared() []string { return slices.Sorted(maps.Keys(t.shared)) }

// IsTracked reports whether the index has a file.
func (t *Tree) IsTracked(path string) bool {
	_, err := t.root.repository.read("--literal-pathspecs", "ls-files", "--error-unmatch", "--", makeAbsolute(path))
	return err == nil
}

// visit calls do with the node of a path.
func visit[T any](t *Tree, operation, path string, do func(*node) (T, error)) (result T, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	n, err := t.walk(t.root, makeAbsolute(path), 0)
	if n == nil && err == nil {
		return result, &fs.PathError{Op: operation, Path: path, Err: syscall.ENOENT}
	}
	if err == nil {
		result, err = do(n)
	}
	if err != nil && !errors.Is(err, syscall.EISDIR) {
		err = fmt.Errorf("%s: %w", path, err)
		if t.err == nil {
			t.err = err
		}
	}
	return result, err
}

// Stat returns the name and the mode of a file.
func (t *Tree) Stat(path string) (fs.FileInfo, error) {
	if t == nil {
		return os.Stat(path)
	}
	return visit(t, "stat", path, func(n *node) (fs.FileInfo, error) { return n, nil })
}

// Exists reports whether Stat succeeds.
func (t *Tree) Exists(path string) bool {
	_, err := t.Stat(path)
	return err == nil
}

// Resolve returns the absolute path of a file without links.
func (t *Tree) Resolve(path string) (string, error) {
	if t == nil {
		return filepath.EvalSymlinks(makeAbsolute(path))
	}
	return visit(t, "stat", path, func(n *node) (string, error) { return n.path, nil })
}

// ReadText returns the content of a text file, as inputfile.ReadText does.
func (t *Tree) ReadText(path string) ([]byte, error) { return inputfile.ReadTextWith(t.ReadFile, path) }

// ReadFile returns the bytes of a file.
func (t *Tree) ReadFile(path string) ([]byte, error) {
	if t == nil {
		return inputfile.Read(path)
	}
	return visit(t, "open", path, func(n *node) ([]byte, error) {
		switch {
		case n.IsDir():
			return nil, &fs.PathError{Op: "read", Path: path, Err: syscall.EISDIR}
		case n.repository != nil:
			return n.readContent()
		case t.copyDir == "" || !strings.HasPrefix(path, t.copyDir):
			t.shared[n.path] = true
		}
		return inputfile.Read(n.path)
	})
}

// ReadDir returns the entries of a directory, sorted by name.
func (t *Tree) ReadDir(path string) ([]fs.DirEntry, error) {
	if t == nil {
		return os.ReadDir(path)
	}
	return visit(t, "open", path, func(dir *node) (entries []fs.DirEntry, _ error) {
		all, err := t.listChildren(dir)
		for _, n := range all {
			entries = append(entries, fs.FileInfoToDirEntry(n))
		}
		return entries, err
	})
}

// DirFS returns the files below a directory.
func (t *Tree) DirFS(dir string) fs.FS {
	if t == nil {
		return os.DirFS(dir)
	}
	return subtree{t, dir}
}

type subtree struct {
	tree *Tree
	dir  string
}

func (s subtree) Stat(name string) (fs.FileInfo, error) {
	return s.tree.Stat(filepath.Join(s.dir, name))
}

func (s subtree) ReadDir(name string) ([]fs.DirEntry, error) {
	return s.tree.ReadDir(filepath.Join(s.dir, name))
}

func (s subtree) Open(name string) (fs.File, error) {
	data, err := s.tree.ReadFile(filepath.Join(s.dir, name))
	if err != nil {
		return nil, err
	}
	return openFile{io.NopCloser(bytes.NewReader(data)), s, name}, nil
}

type openFile struct {
	io.ReadCloser
	in   subtree
	name string
}

func (f openFile) Stat() (fs.FileInfo, error) { return f.in.Stat(f.name) }
