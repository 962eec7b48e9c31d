package registry

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	ocispec "github.com/opencontainers/image-spec/specs-go/v1"
	"golang.org/x/sync/errgroup"
	"oras.land/oras-go/v2/content"
	"oras.land/oras-go/v2/content/oci"
)

// parallel is the number of blobs that are fetched concurrently.
const parallel = 4

// These are docker's media types, which container tools wrote before OCI.
const (
	dockerManifest = "application/vnd.docker.distribution.manifest.v2+json"
	dockerIndex    = "application/vnd.docker.distribution.manifest.list.v2+json"
	dockerConfig   = "application/vnd.docker.container.image.v1+json"
)

// Pull fetches an artifact with all its layers. If the reference is an index, it
// fetches the manifest for Options.Platform.
func (c *Client) Pull(ctx context.Context, ref Reference) (*Artifact, error) {
	a, err := c.pull(ctx, ref)
	if err != nil {
		return nil, c.fail(ctx, "pull", ref, err)
	}
	return a, nil
}

func (c *Client) pull(ctx context.Context, ref Reference) (*Artifact, error) {
	from, err := c.source(ctx, ref)
	if err != nil {
		return nil, err
	}
	p, err := c.newPuller(from)
	if err != nil {
		return nil, errors.Join(err, from.close())
	}
	a, err := p.artifact(ctx, ref)
	if err != nil {
		return nil, errors.Join(err, p.close())
	}
	a.close = p.close
	if from.remote {
		if err := c.noteSeen(ref, from.manifest); err != nil {
			return nil, errors.Join(err, p.close())
		}
	}
	return a, nil
}

// puller fetches one artifact into a store.
type puller struct {
	client *Client
	from   *source
	// store is where blobs are read from. For a layout or an offline pull, it is the
	// source itself.
	store content.Fetcher
	into  *oci.Storage // where blobs are written; nil if store is the source
	cache *cache       // nil if into is temporary
	temp  string       // temporary directory to remove, or ""
}

func (c *Client) newPuller(from *source) (*puller, error) {
	p := &puller{client: c, from: from, store: from.Fetcher}
	switch {
	case !from.remote:
		return p, nil
	case c.cache() != nil:
		p.cache = c.cache()
		p.into = p.cache.storage
		p.store = p.cache.storage
		return p, nil
	}
	temp, err := os.MkdirTemp(c.options.TempDir, "tazuna-registry-")
	if err != nil {
		return nil, fmt.Errorf("create a download directory: %w", err)
	}
	p.temp = temp
	p.into, err = oci.NewStorage(temp)
	if err != nil {
		return nil, errors.Join(err, os.RemoveAll(temp))
	}
	p.store = p.into
	return p, nil
}

func (p *puller) close() error {
	err := p.from.close()
	if p.temp != "" {
		err = errors.Join(err, os.RemoveAll(p.temp))
	}
	return err
}

func (p *puller) artifact(ctx context.Context, ref Reference) (*Artifact, error) {
	descriptor, data, err := p.manifest(ctx, p.from.manifest)
	if err != nil {
		return nil, err
	}
	var m ocispec.Manifest
	if err := json.Unmarshal(data, &m); err != nil {
		return nil, fmt.Errorf("manifest %s: %w", descriptor.Digest, err)
	}
	if err := p.client.options.Limits.check(m); err != nil {
		return nil, err
	}
	if err := p.fetchAll(ctx, append([]ocispec.Descriptor{m.Config}, m.Layers...)); err != nil {
		return nil, err
	}
	a := &Artifact{
		Reference:   ref,
		Descriptor:  fromOCI(descriptor),
		Type:        or(m.ArtifactType, m.Config.MediaType),
		Annotations: m.Annotations,
		Config:      p.layer(m.Config),
	}
	for _, l := range m.Layers {
		a.Layers = append(a.Layers, p.layer(l))
	}
	a.Labels, err = labels(ctx, a.Config)
	return a, err
}

func (p *puller) layer(d ocispec.Descriptor) Layer {
	return Layer{Descriptor: fromOCI(d), Annotations: d.Annotations, from: p.store}
}

// labels reads the labels of an image. Other artifacts have none.
func labels(ctx context.Context, config Layer) (map[string]string, error) {
	if config.MediaType != ocispec.MediaTypeImageConfig && config.MediaType != dockerConfig {
		return nil, nil
	}
	data, err := config.ReadAll(ctx)
	if err != nil {
		return nil, err
	}
	var image ocispec.Image
	if err := json.Unmarshal(data, &image); err != nil {
		return nil, fmt.Errorf("config %s: %w", config.Digest, err)
	}
	return image.Config.Labels, nil
}

// manifest reads the manifest. If d describes an index, it selects the manifest for the
// platform.
func (p *puller) manifest(ctx context.Context, d ocispec.Descriptor) (ocispec.Descriptor, []byte, error) {
	data, err := p.fetchDocument(ctx, d)
	if err != nil {
		return d, nil, err
	}
	switch d.MediaType {
	case ocispec.MediaTypeImageManifest, dockerManifest:
		return d, data, nil
	case ocispec.MediaTypeImageIndex, dockerIndex:
	default:
		return d, nil, fmt.Errorf("wanted a manifest or an index, found %q", d.MediaType)
	}
	var index ocispec.Index
	if err := json.Unmarshal(data, &index); err != nil {
		return d, nil, fmt.Errorf("index %s: %w", d.Digest, err)
	}
	chosen, err := choosePlatform(index, p.client.options.Platform)
	if err != nil {
		return d, nil, err
	}
	data, err = p.fetchDocument(ctx, chosen)
	if err != nil {
		return d, nil, err
	}
	return chosen, data, nil
}

// fetchDocument fetches a manifest or an index and returns its content.
func (p *puller) fetchDocument(ctx context.Context, d ocispec.Descriptor) ([]byte, error) {
	limit := p.client.options.Limits.Manifest
	if d.Size < 0 || d.Size > limit {
		return nil, fmt.Errorf("%w: a manifest of %d bytes, the limit is %d", ErrTooLarge, d.Size, limit)
	}
	if err := p.fetch(ctx, d); err != nil {
		return nil, err
	}
	data, err := content.FetchAll(ctx, p.store, bareDescriptor(d))
	if err != nil {
		return nil, fmt.Errorf("manifest %s: %w", d.Digest, err)
	}
	return data, nil
}

func (p *puller) fetchAll(ctx context.Context, blobs []ocispec.Descriptor) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallel)
	var started []string
	for _, d := range blobs {
		if slices.Contains(started, d.Digest.String()) {
			continue
		}
		started = append(started, d.Digest.String())
		group.Go(func() error { return p.fetch(ctx, d) })
	}
	return group.Wait()
}

// fetch writes one blob to the store, unless the store already has it. A damaged blob
// in the cache is fetched again.
func (p *puller) fetch(ctx context.Context, d ocispec.Descriptor) error {
	d = bareDescriptor(d)
	if err := d.Digest.Validate(); err != nil {
		return fmt.Errorf("%w: digest %q: %w", ErrCorrupt, d.Digest, err)
	}
	if p.into == nil {
		return p.checkExists(ctx, d)
	}
	if p.cache != nil && p.cache.has(ctx, d, p.client.options.Now()) {
		return nil
	}
	return p.client.retryTransfer(ctx, func(ctx context.Context) error {
		in, err := p.from.Fetch(ctx, d)
		if err != nil {
			return err
		}
		defer in.Close()
		return ignoreExists(p.into.Push(ctx, d, newVerified(in, d)))
	})
}

// checkExists checks that the source has the content. It is used for a layout and for
// offline pulls.
func (p *puller) checkExists(ctx context.Context, d ocispec.Descriptor) error {
	in, err := p.from.Fetch(ctx, d)
	if err != nil {
		return fmt.Errorf("%s: %w", d.Digest, err)
	}
	return in.Close()
}

// choosePlatform selects the manifest for a platform from an index. If the index has only one
// manifest, choose returns it for every platform, because artifacts without programs
// are often built for one platform only.
func choosePlatform(index ocispec.Index, platform string) (ocispec.Descriptor, error) {
	var all []ocispec.Descriptor
	var names []string
	for _, m := range index.Manifests {
		name := platformName(m.Platform)
		if withoutDefaultVariant(name) == withoutDefaultVariant(platform) {
			return m, nil
		}
		if name == "unknown/unknown" { // attestations
			continue
		}
		all = append(all, m)
		names = append(names, name)
	}
	if len(all) == 1 {
		return all[0], nil
	}
	return ocispec.Descriptor{}, fmt.Errorf("%w: the index has no entry for %s; it has %s",
		ErrNotFound, platform, listOrNothing(names))
}

// withoutDefaultVariant removes the variant that an architecture has by default.
func withoutDefaultVariant(platform string) string {
	return strings.NewReplacer("/arm64/v8", "/arm64", "/amd64/v1", "/amd64").Replace(platform)
}

func platformName(p *ocispec.Platform) string {
	if p == nil {
		return "any platform"
	}
	name := p.OS + "/" + p.Architecture
	if p.Variant != "" {
		name += "/" + p.Variant
	}
	return name
}

// check compares a manifest with the limits.
func (l Limits) check(m ocispec.Manifest) error {
	if len(m.Layers) > l.Layers {
		return fmt.Errorf("%w: %d layers, the limit is %d", ErrTooLarge, len(m.Layers), l.Layers)
	}
	if m.Config.Size < 0 || m.Config.Size > l.Config {
		return fmt.Errorf("%w: a config of %d bytes, the limit is %d", ErrTooLarge, m.Config.Size, l.Config)
	}
	var total int64
	for i, layer := range m.Layers {
		if layer.Size < 0 || layer.Size > l.Layer {
			return fmt.Errorf("%w: layer %d has %d bytes, the limit is %d", ErrTooLarge, i+1, layer.Size, l.Layer)
		}
		total += layer.Size
		if total > l.Total {
			return fmt.Errorf("%w: the layers have more than %d bytes in total", ErrTooLarge, l.Total)
		}
	}
	return nil
}
