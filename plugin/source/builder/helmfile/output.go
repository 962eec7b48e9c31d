package helmfile

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Rendered is the output for one release.
type Rendered struct {
	Release
	// Files maps templates to their output.
	Files map[string]string
}

// contextSuffix returns the end of the output directory of a release. Releases for different
// contexts may have the same name, and the name of a context may be no valid file name.
func contextSuffix(releases []Release, context string) string {
	if context == "" {
		return ""
	}
	return "@" + strconv.Itoa(slices.IndexFunc(releases, func(r Release) bool { return r.ownContext == context }))
}

// outputTemplate returns the template for the output directory of each release.
func outputTemplate(releases []Release) string {
	suffixes := map[string]bool{}
	for _, r := range releases {
		suffixes[fmt.Sprintf("{{if eq .Release.KubeContext %q}}%s{{end}}",
			r.ownContext, contextSuffix(releases, r.ownContext))] = true
	}
	return "{{.OutputDir}}/{{.Release.Namespace}}@{{.Release.Name}}" + strings.Join(slices.Sorted(maps.Keys(suffixes)), "")
}

// collect reads the directories of outputTemplate. A disabled release has none.
func collect(out fs.FS, releases []Release) ([]Rendered, error) {
	var all []Rendered
	err := fs.WalkDir(out, ".", func(path string, entry fs.DirEntry, err error) error {
		top, file, inside := strings.Cut(path, "/")
		switch {
		case path == ".":
			return nil // missing if all releases are disabled
		case err != nil:
			return err
		case !inside:
			r, err := findRelease(releases, top)
			all = append(all, Rendered{Release: r, Files: map[string]string{}})
			return err
		case !entry.IsDir():
			data, err := inputfile.ReadFS(out, path)
			all[len(all)-1].Files[file] = string(data)
			return err
		}
		return nil
	})
	return all, err
}

// findRelease returns the release that has written a directory.
func findRelease(releases []Release, dir string) (Release, error) {
	namespace, rest, _ := strings.Cut(dir, "@")
	name, _, _ := strings.Cut(rest, "@")
	found := slice.Filter(releases, func(r Release) bool {
		return r.Name+contextSuffix(releases, r.ownContext) == rest && cmp.Or(r.Namespace, namespace) == namespace
	})
	switch {
	case len(found) == 0:
		return Release{}, fmt.Errorf(`"helmfile build" doesn't list the release %s: install helmfile 1.0 or newer`, name)
	case slices.ContainsFunc(found, func(r Release) bool { return r.Context != found[0].Context }):
		return Release{}, fmt.Errorf("several helmfiles have the release %s for different contexts: set kubeContext in each of these releases", name)
	}
	found[0].Namespace = namespace
	return found[0], nil
}
