package input

import (
	"crypto/sha256"
	"encoding/hex"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
)

// sourceHashBytes is the length of the hash that tells the sources of one manifest apart.
const sourceHashBytes = 8

// IdentifySource returns a hash of the paths or the chart that a manifest is built from. It is the same in
// every checkout of a git repository, and empty for a manifest without files.
func (l *Loaded) IdentifySource(manifest string) string {
	var places []string
	for _, m := range l.Manifests {
		if m.Name == manifest {
			places = append(places, describePlace(m))
		}
	}
	if len(places) == 0 {
		return ""
	}
	slices.Sort(places)
	sum := sha256.Sum256([]byte(strings.Join(places, "\n")))
	return hex.EncodeToString(sum[:sourceHashBytes])
}

func describePlace(m builder.Manifest) string {
	switch {
	case m.Inline != nil:
		return "-"
	case m.Path == "":
		return m.Remote()
	}
	path, err := filepath.Abs(m.Path)
	if err == nil {
		path, err = filepath.EvalSymlinks(path)
	}
	if err != nil { // it isn't on this machine
		return mask.BareURL(m.Path)
	}
	for dir := path; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Lstat(filepath.Join(dir, ".git")); err == nil {
			return filepath.ToSlash("." + strings.TrimPrefix(path, dir))
		}
	}
	return path
}
