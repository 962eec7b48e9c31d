package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Extractor unpacks archives into one directory. Later archives overwrite earlier ones.
type Extractor struct {
	root    *os.Root
	limits  Limits
	bytes   int64
	entries int
	// written contains the paths that the current archive has written, and their parent
	// directories. The value is false for directories and true for everything else.
	written map[string]bool
}

// New opens a directory, which must exist and be empty.
func New(dir string, l Limits) (*Extractor, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("unpack: %w", err)
	}
	if len(entries) > 0 {
		return nil, fmt.Errorf("unpack: wanted an empty directory, found %q in %s", entries[0].Name(), dir)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, fmt.Errorf("unpack: %w", err)
	}
	return &Extractor{root: root, limits: l, written: map[string]bool{}}, nil
}

// File writes a single file that isn't in an archive.
func (x *Extractor) File(ctx context.Context, name string, size int64, in io.Reader) error {
	clear(x.written)
	clean, err := x.clean(name)
	if err == nil && clean == "." {
		err = fmt.Errorf("%w: no name", ErrUnsafe)
	}
	if err == nil {
		err = x.checkLimits(size)
	}
	if err == nil {
		err = x.writeFile(clean, 0o644, size, withContext(ctx, in))
	}
	if err != nil {
		return &Error{Entry: name, Err: err}
	}
	return nil
}

// Close checks the links and closes the directory.
func (x *Extractor) Close() error {
	return errors.Join(x.checkLinks(), x.root.Close())
}

// Abandon closes the directory without checking the links. It is used after an error.
func (x *Extractor) Abandon() error { return x.root.Close() }

// clean validates the name of an entry and returns its slash-separated path below the
// directory. "." is the directory itself.
func (x *Extractor) clean(name string) (string, error) {
	switch {
	case !utf8.ValidString(name) || strings.ContainsFunc(name, unicode.IsControl):
		return "", fmt.Errorf("%w: a name with invalid UTF-8 or control characters", ErrUnsafe)
	case path.IsAbs(name):
		return "", fmt.Errorf("%w: an absolute path", ErrUnsafe)
	}
	clean := path.Clean(name)
	if clean == "." {
		return clean, nil
	}
	for part := range strings.SplitSeq(name, "/") {
		if part == ".." {
			return "", fmt.Errorf(`%w: a path with ".."`, ErrUnsafe)
		}
	}
	if !filepath.IsLocal(filepath.FromSlash(clean)) {
		return "", fmt.Errorf("%w: a path outside the directory", ErrUnsafe)
	}
	depth := strings.Count(clean, "/") + 1
	if depth > x.limits.Depth {
		return "", fmt.Errorf("%w: %d directories deep, the limit is %d", ErrTooLarge, depth, x.limits.Depth)
	}
	return clean, nil
}

// preparePath prepares the path of an entry. It creates the parent directories and removes an
// entry of an earlier archive. there reports whether the path is already a directory,
// as required.
func (x *Extractor) preparePath(name string, directory bool) (there bool, err error) {
	file, seen := x.written[name]
	if seen && (file || !directory) {
		return false, fmt.Errorf("%w: duplicate entry", ErrFormat)
	}
	if err := x.createParents(path.Dir(name)); err != nil {
		return false, err
	}
	info, err := x.root.Lstat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return false, err
	case info.IsDir() && directory:
		there = true
	default:
		if err := x.root.RemoveAll(name); err != nil {
			return false, err
		}
	}
	x.written[name] = !directory
	return there, nil
}

// createParents creates the directories of a path. It refuses links, because a file below a
// link would be written to another place.
func (x *Extractor) createParents(dir string) error {
	if dir == "." {
		return nil
	}
	if err := x.createParents(path.Dir(dir)); err != nil {
		return err
	}
	info, err := x.root.Lstat(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		err = x.mkdir(dir)
	case err != nil:
	case info.Mode()&fs.ModeSymlink != 0:
		err = fmt.Errorf("%w: its directory %q is a link", ErrUnsafe, dir)
	case !info.IsDir() && x.written[dir]:
		err = fmt.Errorf("%w: its directory %q is a file", ErrFormat, dir)
	case !info.IsDir(): // written by an earlier archive
		err = errors.Join(x.root.Remove(dir), x.mkdir(dir))
	}
	if err != nil {
		return err
	}
	if _, seen := x.written[dir]; !seen {
		x.written[dir] = false
	}
	return nil
}

func (x *Extractor) directory(name string) error {
	if name == "." {
		return nil
	}
	there, err := x.preparePath(name, true)
	if err != nil {
		return err
	}
	if there {
		return nil
	}
	return x.mkdir(name)
}

// mkdir creates a directory with a mode that doesn't depend on the umask.
func (x *Extractor) mkdir(name string) error {
	if err := x.root.Mkdir(name, 0o755); err != nil {
		return err
	}
	return x.root.Chmod(name, 0o755)
}

// writeFile writes a file of exactly size bytes.
func (x *Extractor) writeFile(name string, mode fs.FileMode, size int64, in io.Reader) error {
	if _, err := x.preparePath(name, false); err != nil {
		return err
	}
	out, err := x.root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	n, err := io.Copy(out, io.LimitReader(in, size))
	if err == nil && n < size {
		err = fmt.Errorf("%w: it ends after %d of %d bytes", ErrFormat, n, size)
	}
	if err == nil {
		err = out.Chmod(plainMode(mode))
	}
	return errors.Join(err, out.Close())
}

// plainMode reduces a mode to 0755 for executables and 0644 for other files.
func plainMode(mode fs.FileMode) fs.FileMode {
	if mode&0o100 != 0 {
		return 0o755
	}
	return 0o644
}
