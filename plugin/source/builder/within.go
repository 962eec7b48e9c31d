package builder

import (
	"fmt"
	"path/filepath"
)

// readWithin reads a text file. If within is set, it refuses a file outside of that
// directory, even if a link leads there.
func (b Builder) readWithin(within, file string) ([]byte, error) {
	if within == "" {
		return b.Files.ReadText(file)
	}
	isBelow := func(dir, path string) bool {
		below, err := filepath.Rel(dir, path)
		return err == nil && filepath.IsLocal(below)
	}
	resolved, err := b.Files.Resolve(file)
	if !isBelow(within, file) || (err == nil && !isBelow(canonicalPath(b.Files, within), resolved)) {
		return nil, fmt.Errorf("%s is outside the artifact", file)
	}
	return b.Files.ReadText(file)
}

// resolvePaths resolves file paths of a manifest. In an artifact, they are relative to the
// manifest's path.
func (m Manifest) resolvePaths(files []string) []string {
	if m.Within == "" {
		return files
	}
	var all []string
	for _, f := range files {
		all = append(all, filepath.Join(m.Path, f))
	}
	return all
}
