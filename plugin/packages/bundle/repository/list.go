package repository

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
)

// ErrNoVersions means that a package has no version. The package is broken, or the repository
// isn't a package.
var ErrNoVersions = errors.New("no version")

// Offer is a list of tags of one kind.
type Offer struct {
	// Names are the valid tags.
	Names []string
	// Ignored are the other tags.
	Ignored []Ignored
}

// Ignored is an ignored tag with the reason.
type Ignored struct{ Tag, Reason string }

// Packages lists the packages in the repository.
func (r Repository) Packages(ctx context.Context) (Offer, error) {
	tags, err := r.Client.Tags(ctx, r.Root)
	if err != nil {
		return Offer{}, err
	}
	return partition(tags, bundle.IsName, "isn't a valid package name"), nil
}

// Versions lists the versions of a package in ascending order. It returns ErrNoVersions if the
// package has no versions.
func (r Repository) Versions(ctx context.Context, name string) (Offer, error) {
	from := r.Root.Below(name).Below(versionPath)
	tags, err := r.Client.Tags(ctx, from)
	if err != nil && !errors.Is(err, registry.ErrNotFound) {
		return Offer{}, err
	}
	if r.Root.IsLayout() {
		tags = layoutVersions(tags)
	}
	o := partition(tags, bundle.IsPackageVersion, "isn't a version (vMAJOR.MINOR.PATCH)")
	slices.SortFunc(o.Names, compareVersions)
	if len(o.Names) == 0 {
		return o, fmt.Errorf("versions of package %s: %w: wanted tags such as v1.2.3 in %s, found %s",
			name, ErrNoVersions, from, describeTags(tags))
	}
	return o, nil
}

// layoutVersions returns the versions in a layout directory: the tags of metadata images, without
// their prefix.
func layoutVersions(tags []string) []string {
	var versions []string
	for _, tag := range tags {
		if version, ok := strings.CutPrefix(tag, versionPath+"/"); ok {
			versions = append(versions, version)
		}
	}
	return versions
}

// ReleaseChannels lists the release channels of a package. A package may have none.
func (r Repository) ReleaseChannels(ctx context.Context, name string) (Offer, error) {
	tags, err := r.Client.Tags(ctx, r.Root.Below(name).Below(channelPath))
	if err != nil && !errors.Is(err, registry.ErrNotFound) {
		return Offer{}, err
	}
	o := partition(tags, IsChannel, "isn't a release channel ("+strings.Join(Channels(), ", ")+")")
	slices.SortFunc(o.Names, func(a, b string) int {
		return slices.Index(Channels(), a) - slices.Index(Channels(), b)
	})
	return o, nil
}

func partition(tags []string, wanted func(string) bool, reason string) (o Offer) {
	for _, tag := range tags {
		if wanted(tag) {
			o.Names = append(o.Names, tag)
		} else {
			o.Ignored = append(o.Ignored, Ignored{Tag: tag, Reason: reason})
		}
	}
	return o
}

// compareVersions compares two versions that bundle.IsPackageVersion accepts.
func compareVersions(a, b string) int {
	va, errA := semver.NewVersion(a)
	vb, errB := semver.NewVersion(b)
	if errA != nil || errB != nil {
		return strings.Compare(a, b)
	}
	return va.Compare(vb)
}

func describeTags(tags []string) string {
	switch {
	case len(tags) == 0:
		return "no tags"
	case len(tags) > 5:
		return fmt.Sprintf("%d tags: %s, …", len(tags), strings.Join(tags[:5], ", "))
	}
	return strings.Join(tags, ", ")
}

// Merge returns the known names after a listing, sorted. A full listing replaces the known
// names. An incremental listing only adds to them, because it sees only a part.
func Merge(known, found []string, full bool) []string {
	all := slices.Clone(found)
	if !full {
		all = append(all, known...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}
