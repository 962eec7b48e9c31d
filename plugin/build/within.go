package build

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// readWithin reads a file. If within is set, it refuses a file outside of that
// directory, even if a link leads there.
func readWithin(within, file string) ([]byte, error) {
	if within == "" {
		return os.ReadFile(file)
	}
	below, err := filepath.Rel(within, file)
	if err != nil || !filepath.IsLocal(below) {
		return nil, fmt.Errorf("%s is outside the artifact", file)
	}
	root, err := os.OpenRoot(within)
	if err != nil {
		return nil, err
	}
	data, err := root.ReadFile(below)
	return data, errors.Join(err, root.Close())
}

// inside resolves file paths of a manifest. In an artifact, they are relative to the
// manifest's path.
func (m Manifest) inside(files []string) []string {
	if m.Within == "" {
		return files
	}
	var all []string
	for _, f := range files {
		all = append(all, filepath.Join(m.Path, f))
	}
	return all
}
