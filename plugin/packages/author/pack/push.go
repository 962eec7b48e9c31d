package pack

import (
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/repository"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
)

// Published is one published image.
type Published struct {
	Reference registry.Reference
	Digest    string
	// Unchanged means that the same image already existed.
	Unchanged bool
}

// Push publishes the bundle, the metadata, and the tag that lists the package if that doesn't
// exist yet. Without overwrite, it returns registry.ErrExists if the version exists with other
// content. In that case it writes nothing.
func (i *Images) Push(ctx context.Context, to repository.Repository, overwrite bool) ([]Published, error) {
	steps := []struct {
		ref   registry.Reference
		image registry.Image
	}{
		{to.Bundle(i.Name, i.Version), i.Bundle},
		{to.Metadata(i.Name, i.Version), i.Metadata},
	}
	for _, s := range steps {
		if overwrite {
			break
		}
		if err := isFree(ctx, to.Client, s.ref, s.image); err != nil {
			return nil, err
		}
	}
	var done []Published
	for _, s := range steps {
		pushed, err := to.Client.Push(ctx, s.ref, s.image, registry.PushOptions{Overwrite: overwrite})
		if err != nil {
			return done, err
		}
		done = append(done, Published{Reference: s.ref, Digest: pushed.Digest, Unchanged: pushed.Unchanged})
	}
	if to.Root.IsLayout() {
		return done, nil
	}
	listed, err := list(ctx, to, i.Name)
	return append(done, listed...), err
}

// isFree returns an error if the reference exists with other content.
func isFree(ctx context.Context, c *registry.Client, ref registry.Reference, image registry.Image) error {
	want, err := image.Digest()
	if err != nil {
		return err
	}
	there, err := c.Resolve(ctx, ref)
	switch {
	case errors.Is(err, registry.ErrNotFound):
		return nil
	case err != nil:
		return err
	case there.Digest != want:
		return fmt.Errorf("publish %s: %w with different content: wanted %s, found %s; "+
			"raise the version, or overwrite it", ref, registry.ErrExists, want, there.Digest)
	}
	return nil
}

// list creates the tag that lists the package. It keeps an existing tag, whatever its content.
func list(ctx context.Context, to repository.Repository, name string) ([]Published, error) {
	ref := to.Listing(name)
	there, err := to.Client.Resolve(ctx, ref)
	switch {
	case err == nil:
		return []Published{{Reference: ref, Digest: there.Digest, Unchanged: true}}, nil
	case !errors.Is(err, registry.ErrNotFound):
		return nil, err
	}
	pushed, err := to.Client.Push(ctx, ref, registry.Image{Type: listingType}, registry.PushOptions{})
	if err != nil {
		return nil, err
	}
	return []Published{{Reference: ref, Digest: pushed.Digest}}, nil
}

// listingType is the type of the empty artifact behind the tag that lists a package.
const listingType = "application/vnd.tazuna.package.listing.v1"
