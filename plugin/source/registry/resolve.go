package registry

import (
	"context"
	"errors"
	"fmt"
	"strings"

	ocispec "github.com/opencontainers/image-spec/specs-go/v1"
	"oras.land/oras-go/v2/content"
	"oras.land/oras-go/v2/registry/remote"
)

// source is where an artifact is read from: a repository, a layout, or the cache when
// offline.
type source struct {
	content.Fetcher
	// manifest describes the manifest of the reference.
	manifest ocispec.Descriptor
	// remote is set if reading needs a transfer. Content is then cached.
	remote bool
	close  func() error
}

// Resolve returns the current descriptor of a reference without fetching the artifact.
// If the artifact doesn't exist, the error is ErrNotFound.
func (c *Client) Resolve(ctx context.Context, ref Reference) (Descriptor, error) {
	from, err := c.source(ctx, ref)
	if err != nil {
		return Descriptor{}, c.fail(ctx, "resolve", ref, err)
	}
	if err := from.close(); err != nil {
		return Descriptor{}, c.fail(ctx, "resolve", ref, err)
	}
	return fromOCI(from.manifest), nil
}

func (c *Client) source(ctx context.Context, ref Reference) (*source, error) {
	switch {
	case ref.IsLayout():
		return fromLayout(ref)
	case c.options.Offline:
		return c.fromCache(ref)
	}
	repository, err := c.repository(ref)
	if err != nil {
		return nil, err
	}
	manifest, err := repository.Resolve(ctx, ref.selector())
	lacksDigest := err != nil && strings.Contains(err.Error(), noDigestHeader)
	if lacksDigest || isRefusedHead(err) {
		manifest, err = resolveByContent(ctx, repository, ref)
	}
	if err != nil {
		return nil, err
	}
	return &source{Fetcher: repository, manifest: manifest, remote: true, close: nothing}, nil
}

func nothing() error { return nil }

// noDigestHeader is part of the error for servers that don't send the digest of a
// manifest in a header. These servers are usually proxies.
const noDigestHeader = `missing required header "Docker-Content-Digest"`

// resolveByContent fetches the manifest to compute its digest. Its error has the registry's reason.
func resolveByContent(ctx context.Context, repository *remote.Repository, ref Reference) (ocispec.Descriptor, error) {
	manifest, content, err := repository.FetchReference(ctx, ref.selector())
	if err != nil {
		return ocispec.Descriptor{}, err
	}
	return manifest, content.Close()
}

func fromLayout(ref Reference) (*source, error) {
	l, err := openLayout(ref.Layout)
	if err != nil {
		return nil, err
	}
	manifest, err := l.find(ref)
	if err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return &source{Fetcher: l, manifest: manifest, close: l.Close}, nil
}

// fromCache finds an artifact that was fetched earlier. A tag has the digest of that
// time. The record for a digest contains its media type and size.
func (c *Client) fromCache(ref Reference) (*source, error) {
	cache := c.cache()
	if cache == nil {
		return nil, fmt.Errorf("%w: there is no cache, and offline mode allows no requests", ErrOffline)
	}
	if ref.IsRepository() {
		ref.Tag = defaultTag
	}
	if ref.Digest != "" {
		ref.Tag = ""
	}
	manifest, err := cache.findManifest(ref, c.options.Now())
	if err != nil {
		return nil, err
	}
	return &source{Fetcher: cache.storage, manifest: manifest, close: nothing}, nil
}

// noteSeen records the manifest of a reference in the cache, by tag and by digest.
func (c *Client) noteSeen(ref Reference, manifest ocispec.Descriptor) error {
	cache := c.cache()
	if cache == nil {
		return nil
	}
	now := c.options.Now()
	c.pruneOnce()
	digestErr := cache.storeManifest(ref.WithDigest(manifest.Digest.String()), manifest, now)
	if ref.Digest != "" {
		return digestErr
	}
	return errors.Join(digestErr, cache.storeManifest(ref.WithTag(ref.selector()), manifest, now))
}
