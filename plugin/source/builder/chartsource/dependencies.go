package chartsource

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// deepest ends a circle of dependencies.
const deepest = 8

// FetchComplete is Fetch, and also fetches the dependencies that charts/ lacks. It uses the
// versions of Chart.lock, and writes nothing into the chart.
func (f Fetcher) FetchComplete(ctx context.Context, s Source) (*chart.Chart, error) {
	return f.complete(ctx, s, 0)
}

func (f Fetcher) complete(ctx context.Context, s Source, depth int) (*chart.Chart, error) {
	if depth > deepest {
		return nil, errors.New("the dependencies form a cycle")
	}
	c, err := f.Fetch(ctx, s)
	if err != nil {
		return nil, err
	}
	files := c.Files()
	seen := map[string]bool{}
	for _, d := range slices.DeleteFunc(c.Metadata().Dependencies, func(d chart.Dependency) bool { return d.Vendored }) {
		var child *chart.Chart
		from, err := findSource(d, s, c)
		if err == nil {
			child, err = f.complete(ctx, from, depth+1)
		}
		if err != nil {
			return nil, fmt.Errorf("chart %s: its dependency %s is not in charts/: %w", s, d.Name, err)
		}
		dir := "charts/" + d.Name + "-" + child.Metadata().Version + "/"
		if !seen[dir] {
			seen[dir] = true
			for _, file := range child.Files() {
				files = append(files, chart.File{Name: dir + file.Name, Data: file.Data})
			}
		}
	}
	if len(seen) == 0 {
		return c, nil
	}
	return chart.New(files)
}

func findSource(d chart.Dependency, parent Source, c *chart.Chart) (Source, error) {
	version, err := findLockedVersion(d, c)
	s := Source{Name: d.Name, Version: version, CAFile: parent.CAFile, PlainHTTP: parent.PlainHTTP}
	switch {
	case d.Repository == "" || parent.Path == "": // a downloaded chart must not name files or servers
		return s, errors.New("run `helm dependency build` before packaging, and give each dependency a repository")
	case isLocal(d):
		s = locateDirectory(d, parent)
	case IsOCI(d.Repository):
		s.Name = strings.TrimSuffix(d.Repository, "/") + "/" + d.Name
	case strings.Contains(d.Repository, "://"):
		s.Repository = d.Repository
	default:
		s.Name = strings.TrimPrefix(strings.TrimPrefix(d.Repository, "@"), "alias:") + "/" + d.Name
	}
	return s, err
}

const filePrefix = "file://"

func isLocal(d chart.Dependency) bool { return strings.HasPrefix(d.Repository, filePrefix) }

// locateDirectory returns the source of a local dependency.
func locateDirectory(d chart.Dependency, parent Source) Source {
	path := strings.TrimPrefix(d.Repository, filePrefix)
	if !filepath.IsAbs(path) {
		path = filepath.Join(parent.Path, path)
	}
	return Source{Path: path, Within: parent.Within}
}

func isLockFile(f chart.File) bool { return f.Name == "Chart.lock" || f.Name == "requirements.lock" }

// findLockedVersion returns the version of a dependency in the lock file, or its constraint without one.
func findLockedVersion(d chart.Dependency, c *chart.Chart) (string, error) {
	for _, file := range c.Files() {
		if !isLockFile(file) {
			continue
		}
		var lock struct {
			Dependencies []struct{ Name, Version string }
		}
		if err := yamlio.Unmarshal(file.Data, file.Name, &lock); err != nil {
			return "", err
		}
		for _, l := range lock.Dependencies {
			_, err := chooseVersion(d.Version, []string{l.Version})
			if l.Name == d.Name && err == nil {
				return l.Version, nil
			}
		}
		return "", fmt.Errorf("%s doesn't match Chart.yaml: run `helm dependency update`", file.Name)
	}
	return d.Version, nil
}
