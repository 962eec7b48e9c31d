package archive

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
)

// symlink creates a link. Close checks its target when all files exist, because a link
// through other links may end elsewhere than its text suggests.
func (x *Extractor) symlink(name, target string) error {
	if path.IsAbs(target) {
		return fmt.Errorf("%w: a link to the absolute path %q", ErrUnsafe, target)
	}
	if _, err := x.preparePath(name, false); err != nil {
		return err
	}
	return x.root.Symlink(target, name)
}

// hardlink creates another name for an existing file. The target is a path in the
// archive, not relative to the entry.
func (x *Extractor) hardlink(name, target string) error {
	clean, err := x.clean(target)
	if err != nil {
		return fmt.Errorf("link to %q: %w", target, err)
	}
	if clean == name {
		return fmt.Errorf("%w: a link to itself", ErrFormat)
	}
	if err := x.isFile(clean); err != nil {
		return fmt.Errorf("link to %q: %w", target, err)
	}
	if _, err := x.preparePath(name, false); err != nil {
		return err
	}
	return x.root.Link(clean, name)
}

// isFile requires a regular file whose path contains no link.
func (x *Extractor) isFile(name string) error {
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		info, err := x.root.Lstat(dir)
		if err == nil && info.Mode()&fs.ModeSymlink != 0 {
			return fmt.Errorf("%w: the directory %q is a link", ErrUnsafe, dir)
		}
	}
	info, err := x.root.Lstat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%w: the target isn't an earlier entry", ErrFormat)
	case err != nil:
		return err
	case !info.Mode().IsRegular():
		return fmt.Errorf("%w: the target isn't a regular file", ErrUnsafe)
	}
	return nil
}

// checkLinks follows every link through the handle of the directory, as later readers
// do.
func (x *Extractor) checkLinks() error {
	return fs.WalkDir(x.root.FS(), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.Type()&fs.ModeSymlink == 0 {
			return nil
		}
		target, err := x.root.Readlink(name)
		if err != nil {
			return err
		}
		_, err = x.root.Stat(name)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return &Error{Entry: name, Err: fmt.Errorf("%w: the link to %q has no target", ErrUnsafe, target)}
		case err != nil:
			return &Error{
				Entry: name,
				Err: fmt.Errorf("%w: the link to %q points outside the directory, or forms a cycle",
					ErrUnsafe, target),
			}
		}
		return nil
	})
}
