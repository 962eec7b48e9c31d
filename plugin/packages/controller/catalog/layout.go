package catalog

import (
	"context"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/repository"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/source"
)

// layout is an OCI layout with one package. Only the metadata of the package holds its
// name.
type layout struct {
	repository.Repository
	opener source.Opener
}

// Packages returns the name of the package.
func (l layout) Packages(ctx context.Context) (repository.Offer, error) {
	name, err := l.name(ctx)
	if err != nil {
		return repository.Offer{}, err
	}
	return repository.Offer{Names: []string{name}}, nil
}

// name reads the package name from the newest version.
func (l layout) name(ctx context.Context) (string, error) {
	offer, err := l.Repository.Versions(ctx, "")
	if err != nil {
		return "", err
	}
	m, _, err := l.Peek(ctx, offer.Names[len(offer.Names)-1])
	if err != nil {
		return "", err
	}
	return m.Definition.Name, nil
}

// Versions returns the versions of the package.
func (l layout) Versions(ctx context.Context, name string) (repository.Offer, error) {
	if err := l.checkName(ctx, name); err != nil {
		return repository.Offer{}, err
	}
	return l.Repository.Versions(ctx, name)
}

// checkName returns an error if the layout holds another package.
func (l layout) checkName(ctx context.Context, name string) error {
	found, err := l.name(ctx)
	if err != nil {
		return err
	}
	if found != name {
		return fmt.Errorf("%s: wanted package %s, found %s", l.Root, name, found)
	}
	return nil
}

// Channels returns nothing: layouts have no release channels.
func (l layout) Channels(context.Context, string) (map[string]string, error) {
	return nil, nil
}

// Metadata reads a metadata image.
func (l layout) Metadata(ctx context.Context, name, version string) (*bundle.Metadata, error) {
	m, _, err := l.ReadMetadata(ctx, name, version)
	return m, err
}

// Bundle unpacks a bundle image.
func (l layout) Bundle(ctx context.Context, name, version string) (*source.Package, error) {
	if err := l.checkName(ctx, name); err != nil {
		return nil, err
	}
	return l.opener.Open(ctx, l.Repository.Bundle(name, version).String())
}
