package catalog

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/repository"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/source"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
)

// Catalog lists and loads the packages of a repository. It is safe for concurrent use.
type Catalog interface {
	// Packages lists the packages.
	Packages(ctx context.Context) (repository.Offer, error)
	// Versions lists the versions of a package in ascending order. If the package has no versions, it
	// returns repository.ErrNoVersions.
	Versions(ctx context.Context, name string) (repository.Offer, error)
	// Channels returns the version of each release channel of a package.
	Channels(ctx context.Context, name string) (map[string]string, error)
	// Metadata returns the metadata of a version without loading its bundle.
	Metadata(ctx context.Context, name, version string) (*bundle.Metadata, error)
	// Bundle loads a version. The caller must close it.
	Bundle(ctx context.Context, name, version string) (*source.Package, error)
}

// Options configures Open.
type Options struct {
	// CacheDir is the cache for downloads. If empty, nothing is cached.
	CacheDir string
	// TempDir is where images are unpacked. It defaults to the system's directory.
	TempDir string
	// UserAgent is sent to registries.
	UserAgent string
	// Retry configures retries. The zero value means registry.DefaultRetry.
	Retry registry.Retry
	// Warn receives warnings about problems that don't fail a call. It may be nil.
	Warn func(text string)
}

// Open returns the catalog of a repository. It doesn't connect yet.
func Open(spec api.RegistrySpec, o Options) (Catalog, error) {
	repo := strings.TrimSuffix(spec.Repo, "/")
	if filepath.IsAbs(spec.Repo) {
		client, err := registry.New(registry.Options{TempDir: o.TempDir})
		if err != nil {
			return nil, err
		}
		return directory{
			path:   filepath.Clean(spec.Repo),
			opener: source.Opener{Client: client, TempDir: o.TempDir},
		}, nil
	}
	client, err := newClient(spec, o)
	if err != nil {
		return nil, err
	}
	ref, err := registry.ParseReference(repo)
	if err != nil {
		return nil, fmt.Errorf("spec.registry.repo: wanted HOST/PATH, oci:DIRECTORY or an absolute path: %w", err)
	}
	if !ref.IsRepository() {
		return nil, fmt.Errorf("spec.registry.repo: must not have a tag or digest, found %s", ref)
	}
	opener := source.Opener{Client: client, TempDir: o.TempDir}
	if ref.IsLayout() {
		return layout{
			Repository: repository.Repository{Client: client, Root: ref, TempDir: o.TempDir},
			opener:     opener,
		}, nil
	}
	return remote{Repository: repository.Repository{Client: client, Root: ref, TempDir: o.TempDir}, opener: opener}, nil
}

func newClient(spec api.RegistrySpec, o Options) (*registry.Client, error) {
	options := registry.Options{
		PlainHTTP:        spec.PlainHTTP(),
		PlainHTTPSetting: "spec.registry.scheme: HTTP",
		CA:               []byte(spec.CA),
		CacheDir:         o.CacheDir,
		TempDir:          o.TempDir,
		UserAgent:        o.UserAgent,
		Retry:            o.Retry,
		Warn:             o.Warn,
	}
	if !spec.PlainHTTP() && spec.Scheme != "" && !strings.EqualFold(spec.Scheme, "HTTPS") {
		return nil, fmt.Errorf("spec.registry.scheme: wanted HTTP or HTTPS, found %q", spec.Scheme)
	}
	if spec.DockerCfg != "" {
		config, err := base64.StdEncoding.DecodeString(strings.TrimSpace(spec.DockerCfg))
		if err != nil {
			return nil, errors.New("spec.registry.dockerCfg: wanted a base64-encoded Docker configuration")
		}
		options.DockerConfig = config
	} else if spec.Login != "" || spec.Password != "" {
		host, _, _ := strings.Cut(spec.Repo, "/")
		options.Credentials = registry.Credentials{Host: host, Username: spec.Login, Password: spec.Password}
	}
	client, err := registry.New(options)
	if err != nil {
		return nil, fmt.Errorf("spec.registry: %w", err)
	}
	return client, nil
}

// remote is a catalog in a registry.
type remote struct {
	repository.Repository
	opener source.Opener
}

// Channels reads the metadata image of each release channel.
func (r remote) Channels(ctx context.Context, name string) (map[string]string, error) {
	offer, err := r.ReleaseChannels(ctx, name)
	if err != nil {
		return nil, err
	}
	channels := map[string]string{}
	var faults []error
	for _, channel := range offer.Names {
		m, _, err := r.ReadMetadata(ctx, name, channel)
		if err != nil {
			faults = append(faults, err)
			continue
		}
		channels[channel] = m.Version
	}
	return channels, errors.Join(faults...)
}

// Metadata reads a metadata image.
func (r remote) Metadata(ctx context.Context, name, version string) (*bundle.Metadata, error) {
	m, _, err := r.ReadMetadata(ctx, name, version)
	return m, err
}

// Bundle pulls and unpacks a bundle image.
func (r remote) Bundle(ctx context.Context, name, version string) (*source.Package, error) {
	return r.opener.Open(ctx, r.Repository.Bundle(name, version).String())
}
