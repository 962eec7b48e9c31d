package registry

import (
	"context"
	"errors"
	"fmt"

	"oras.land/oras-go/v2/registry/remote"
)

// PushOptions are the options of Push.
type PushOptions struct {
	// Overwrite allows moving a tag that has different content. Without it, such a tag
	// causes ErrExists. If the tag already has the same content, nothing is pushed.
	Overwrite bool
}

// Pushed is the outcome of a push.
type Pushed struct {
	Descriptor
	// Unchanged is set if the tag already had this content.
	Unchanged bool
}

// Push writes an image to a tag of a repository or layout. It sets the tag last, so
// that readers never see an incomplete artifact.
func (c *Client) Push(ctx context.Context, ref Reference, image Image, o PushOptions) (Pushed, error) {
	pushed, err := c.push(ctx, ref, image, o)
	if err != nil {
		return Pushed{}, c.fail(ctx, "push", ref, err)
	}
	return pushed, nil
}

func (c *Client) push(ctx context.Context, ref Reference, image Image, o PushOptions) (Pushed, error) {
	if ref.Tag == "" || ref.Digest != "" {
		return Pushed{}, errors.New("wanted a reference with a tag and without a digest")
	}
	p, err := image.pack()
	if err != nil {
		return Pushed{}, err
	}
	pushed := Pushed{Descriptor: fromOCI(p.manifest.descriptor)}
	there, err := c.resolveTag(ctx, ref)
	switch {
	case err != nil:
		return Pushed{}, err
	case there == pushed.Digest:
		pushed.Unchanged = true
		return pushed, nil
	case there != "" && !o.Overwrite:
		return Pushed{}, fmt.Errorf("%w, with different content: wanted %s, found %s", ErrExists, pushed.Digest, there)
	}
	if ref.IsLayout() {
		return pushed, pushTo(ctx, ref.Layout, p, ref.Tag)
	}
	repository, err := c.repository(ref)
	if err != nil {
		return Pushed{}, err
	}
	return pushed, c.upload(ctx, repository, p, ref.Tag)
}

// resolveTag returns the current digest of a tag, or "" if the tag doesn't exist.
func (c *Client) resolveTag(ctx context.Context, ref Reference) (string, error) {
	if ref.IsLayout() && !IsLayout(ref.Layout) {
		return "", nil
	}
	from, err := c.source(ctx, ref)
	if err != nil {
		if errors.Is(classifyError(err), ErrNotFound) {
			return "", nil
		}
		return "", err
	}
	return from.manifest.Digest.String(), from.close()
}

func (c *Client) upload(ctx context.Context, to *remote.Repository, p packed, tag string) error {
	for _, b := range p.blobs {
		err := c.retryTransfer(ctx, func(ctx context.Context) error {
			there, err := to.Exists(ctx, b.descriptor)
			if err != nil && !isRefusedHead(err) {
				return err
			}
			if there {
				return nil
			}
			return ignoreExists(to.Push(ctx, b.descriptor, b.reader()))
		})
		if err != nil {
			return fmt.Errorf("upload %s: %w", b.descriptor.Digest, err)
		}
	}
	return c.retryTransfer(ctx, func(ctx context.Context) error {
		return to.PushReference(ctx, p.manifest.descriptor, p.manifest.reader(), tag)
	})
}
