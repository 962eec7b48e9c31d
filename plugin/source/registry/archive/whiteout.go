package archive

import (
	"errors"
	"io/fs"
	"path"
	"strings"
)

const (
	// whiteoutPrefix marks the name of a file that the layer removes.
	whiteoutPrefix = ".wh."
	// opaque marks a directory that hides the content of earlier layers.
	opaque = ".wh..wh..opq"
)

func isWhiteout(name string) bool { return strings.HasPrefix(path.Base(name), whiteoutPrefix) }

// whiteout removes the files of earlier archives that an entry names.
func (x *Extractor) whiteout(name string) error {
	dir, base := path.Split(name)
	dir = path.Clean(dir)
	if err := x.createParents(dir); err != nil {
		return err
	}
	if base == opaque {
		return x.clearDirectory(dir)
	}
	hiddenName := strings.TrimPrefix(base, whiteoutPrefix)
	if hiddenName == "" || hiddenName == "." || hiddenName == ".." {
		return ErrFormat
	}
	return x.removeFormer(path.Join(dir, hiddenName))
}

// removeFormer removes a path, except for files that the current archive has written.
func (x *Extractor) removeFormer(name string) error {
	file, seen := x.written[name]
	switch {
	case !seen:
		return x.root.RemoveAll(name)
	case file:
		return nil
	}
	return x.clearDirectory(name)
}

// clearDirectory removes the files of earlier archives from a directory.
func (x *Extractor) clearDirectory(dir string) error {
	entries, err := fs.ReadDir(x.root.FS(), dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	for _, e := range entries {
		if err := x.removeFormer(path.Join(dir, e.Name())); err != nil {
			return err
		}
	}
	return nil
}
