package scan

import (
	"context"
	"fmt"

	"golang.org/x/sync/errgroup"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/repository"
)

// Lister lists packages. catalog.Catalog implements it.
type Lister interface {
	Packages(ctx context.Context) (repository.Offer, error)
	Versions(ctx context.Context, name string) (repository.Offer, error)
	Channels(ctx context.Context, name string) (map[string]string, error)
}

// Found is the content of a repository.
type Found struct {
	// Packages are sorted by name. Ignored are tags that aren't package names.
	Packages []PackageFound
	Ignored  []repository.Ignored
}

// PackageFound is the content of a repository for one package.
type PackageFound struct {
	Name     string
	Versions repository.Offer
	// Err is the reason why the versions couldn't be listed.
	Err error
	// Channels maps release channels to versions. ChannelsErr is the reason why some are
	// missing.
	Channels    map[string]string
	ChannelsErr error
}

// MaxPackages limits the packages of a repository, MaxVersions the versions of a package.
// Each of them becomes an object in the cluster, and a registry may list any number.
const (
	MaxPackages = 2000
	MaxVersions = 2000
)

// parallel limits how many packages are listed at the same time, to protect registries.
const parallel = 4

// Look lists the packages and versions of a repository. It returns an error if the packages
// can't be listed or the context ends. Errors of single packages are in Found.
func Look(ctx context.Context, from Lister) (Found, error) {
	offer, err := from.Packages(ctx)
	if err != nil {
		return Found{}, fmt.Errorf("can't list the packages: %w", err)
	}
	n := len(offer.Names)
	if n > MaxPackages {
		return Found{}, fmt.Errorf("can't list the packages: wanted at most %d, found %d", MaxPackages, n)
	}
	found := Found{Packages: make([]PackageFound, len(offer.Names)), Ignored: offer.Ignored}
	group := errgroup.Group{}
	group.SetLimit(parallel)
	for i, name := range offer.Names {
		group.Go(func() error {
			p := PackageFound{Name: name}
			p.Versions, p.Err = from.Versions(ctx, name)
			n := len(p.Versions.Names)
			if n > MaxVersions {
				p.Versions.Names = nil
				p.Err = fmt.Errorf("versions: wanted at most %d, found %d", MaxVersions, n)
			}
			if p.Err == nil {
				p.Channels, p.ChannelsErr = from.Channels(ctx, name)
			}
			found.Packages[i] = p
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return Found{}, err
	}
	if ctx.Err() != nil {
		return Found{}, fmt.Errorf("list the versions: %w", context.Cause(ctx))
	}
	return found, nil
}
