package chartsource

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/git"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
)

// Fetcher fetches charts. The zero value reads local charts, and reads from servers
// without credentials or a cache.
type Fetcher struct {
	// Files has the input files. nil is the disk.
	Files *git.Tree
	// Registry holds the connection settings for both OCI registries and chart
	// repositories. Its CacheDir and Offline apply to both.
	Registry registry.Options
	// Repositories keeps indexes for later calls. If it is nil, every call fetches its index.
	Repositories *Repositories
}

// UnavailableError is the failure of a server, a login or a program. The files may be right.
type UnavailableError struct{ Err error }

func (e UnavailableError) Error() string { return e.Err.Error() }
func (e UnavailableError) Unwrap() error { return e.Err }

// unlistedError means that a server has answered, and lacks the chart or the version.
type unlistedError struct{ error }

// Fetch returns the chart of a source. The error names the source.
func (f Fetcher) Fetch(ctx context.Context, s Source) (*chart.Chart, error) {
	if err := s.Check(); err != nil {
		return nil, err
	}
	s, err := f.useAddedRepository(s)
	if err != nil {
		return nil, err
	}
	var c *chart.Chart
	switch {
	case s.Path != "":
		c, err = f.readLocal(s)
	case IsOCI(s.Name):
		c, err = f.fromRegistry(ctx, s)
	case isWebURL(s.Name):
		c, err = f.fromURL(ctx, s)
	default:
		c, err = f.fromRepository(ctx, s)
	}
	if err != nil && s.Path == "" && !errors.Is(err, registry.ErrNotFound) && !errors.As(err, new(unlistedError)) {
		err = UnavailableError{err}
	}
	if err != nil {
		return nil, fmt.Errorf("chart %s: %w", s, err)
	}
	return c, nil
}

// readLocal reads a chart from a directory or an archive on disk.
func (f Fetcher) readLocal(s Source) (*chart.Chart, error) {
	path, err := resolveInside(s)
	if err != nil {
		return nil, err
	}
	info, err := f.Files.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.IsDir() {
		in, err := f.Files.DirFS(filepath.Dir(path)).Open(filepath.Base(path))
		if err != nil {
			return nil, err
		}
		defer func() { _ = in.Close() }() // it is only read
		return chart.LoadArchive(in)
	}
	if s.Within == "" {
		return chart.Load(f.Files.DirFS(path))
	}
	root, err := os.OpenRoot(path)
	if err != nil {
		return nil, err
	}
	c, err := chart.Load(root.FS())
	return c, errors.Join(err, root.Close())
}

// resolveInside resolves links in the path. It refuses a path that leads out of Within.
func resolveInside(s Source) (string, error) {
	if s.Within == "" {
		return s.Path, nil
	}
	within, err := filepath.EvalSymlinks(s.Within)
	if err != nil {
		return "", err
	}
	path, err := filepath.EvalSymlinks(s.Path)
	if err != nil {
		return "", err
	}
	below, err := filepath.Rel(within, path)
	if err != nil || !filepath.IsLocal(below) {
		return "", fmt.Errorf("%s is outside the artifact", s.Path)
	}
	return path, nil
}

// options returns the connection settings for the server of a source.
func (f Fetcher) options(s Source, host string) registry.Options {
	o := f.Registry
	if s.Username != "" || s.Password != "" {
		o.Credentials = registry.Credentials{Host: host, Username: s.Username, Password: s.Password}
	}
	if s.CAFile != "" {
		o.CAFile = s.CAFile
	}
	o.CertFile = s.certFile
	o.KeyFile = s.keyFile
	o.Insecure = o.Insecure || s.Insecure
	o.PlainHTTP = o.PlainHTTP || s.PlainHTTP
	return o
}
