package skeleton

import (
	"bytes"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
)

//go:embed all:files all:wrapper
var embedded embed.FS

// placeholder is replaced by the name of the package.
const placeholder = "PACKAGE_NAME"

// maxName leaves room for text that registries add before and after the name.
const maxName = 63

var validName = regexp.MustCompile(`^[a-z]([-a-z0-9]*[a-z0-9])?$`)

// CheckName returns an error for an invalid name. A name has at most 63 characters of a-z, 0-9
// and "-". It begins with a letter and doesn't end with "-".
func CheckName(name string) error {
	if len(name) > maxName || !validName.MatchString(name) {
		return fmt.Errorf("name of a package: wanted at most %d lower-case letters, digits and '-' that begin with a letter and don't end with '-', found %q",
			maxName, name)
	}
	return nil
}

// File is a file of a new package. Name is its slash-separated path.
type File struct {
	Name string
	Data []byte
}

// Example returns the files of a small, complete package.
func Example(name string) ([]File, error) {
	if err := CheckName(name); err != nil {
		return nil, err
	}
	return readEmbedded("files", name)
}

// readEmbedded returns the files of an embedded directory, with the name of the package in them.
func readEmbedded(dir, name string) (files []File, err error) {
	err = fs.WalkDir(embedded, dir, func(from string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() {
			return nil
		}
		data, err := embedded.ReadFile(from)
		files = append(files, File{
			Name: from[len(dir)+1:],
			Data: bytes.ReplaceAll(data, []byte(placeholder), []byte(name)),
		})
		return err
	})
	return files, err
}

// Write creates the files in a directory. It returns their slash-separated paths, sorted. It
// returns an error if the directory isn't empty.
func Write(dir string, files []File) ([]string, error) {
	if err := isFree(dir); err != nil {
		return nil, err
	}
	var written []string
	for _, f := range files {
		if err := writeFile(dir, f); err != nil {
			return nil, fmt.Errorf("write the package: %w", err)
		}
		written = append(written, f.Name)
	}
	slices.Sort(written)
	return written, nil
}

// isFree returns an error if the directory isn't empty.
func isFree(dir string) error {
	entries, err := os.ReadDir(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return fmt.Errorf("directory of the package: %w", err)
	case len(entries) > 0:
		return fmt.Errorf("directory of the package: wanted a new or empty one, found %s in %s", entries[0].Name(), dir)
	}
	return nil
}

func writeFile(dir string, f File) error {
	local, err := filepath.Localize(f.Name)
	if err != nil {
		return fmt.Errorf("%q: %w", f.Name, err)
	}
	to := filepath.Join(dir, local)
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		return err
	}
	mode := fs.FileMode(0o644)
	if path.Dir(f.Name) == "hooks" {
		mode = 0o755 // only executable files are hooks
	}
	return os.WriteFile(to, f.Data, mode)
}
