package chartsource

import (
	"context"
	"fmt"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
)

// Latest returns the highest version of a chart on its server, ignoring pre-releases
// and the version in the source. For a chart on disk or at a URL it returns "". An offline Latest
// uses the cached index of a repository, and fails for a registry.
func (f Fetcher) Latest(ctx context.Context, s Source) (string, error) {
	if err := s.Check(); err != nil {
		return "", err
	}
	var versions []string
	s, err := f.useAddedRepository(s)
	if err != nil {
		return "", err
	}
	choose := chooseVersion
	switch {
	case s.Path != "" || isWebURL(s.Name):
		return "", nil
	case IsOCI(s.Name):
		choose = chooseTag
		versions, err = f.tags(ctx, s)
	default:
		versions, err = f.listIndexVersions(ctx, s)
	}
	if err != nil {
		return "", fmt.Errorf("chart %s: %w", s, err)
	}
	latest, err := choose("", versions)
	if err != nil {
		return "", fmt.Errorf("chart %s: %w", s, err)
	}
	return latest, nil
}

// IsOutdated reports whether latest is higher than wanted allows. wanted is a version, a
// constraint, or "" for the highest version.
func IsOutdated(wanted, latest string) bool {
	if wanted == "" || latest == "" {
		return false
	}
	newest, err := semver.NewVersion(latest)
	if err != nil {
		return false
	}
	if exact, err := semver.NewVersion(wanted); err == nil {
		return newest.GreaterThan(exact)
	}
	constraint, err := semver.NewConstraint(wanted)
	return err == nil && !constraint.Check(newest)
}

// tags returns the versions of a chart in a registry.
func (f Fetcher) tags(ctx context.Context, s Source) ([]string, error) {
	ref, err := registry.ParseReference(s.Name)
	if err != nil {
		return nil, err
	}
	client, err := registry.New(f.options(s, ref.Host))
	if err != nil {
		return nil, err
	}
	tags, err := client.Tags(ctx, ref)
	for i, t := range tags {
		tags[i] = strings.ReplaceAll(t, "_", "+")
	}
	return tags, err
}

// listIndexVersions returns the versions of a chart in a repository's index.
func (f Fetcher) listIndexVersions(ctx context.Context, s Source) ([]string, error) {
	w, err := f.repository(s)
	if err != nil {
		return nil, err
	}
	entries, err := w.entries(ctx, s.Name)
	if err != nil {
		return nil, err
	}
	return listVersions(entries), nil
}

func listVersions(entries []indexEntry) []string {
	var versions []string
	for _, e := range entries {
		versions = append(versions, e.Version)
	}
	return versions
}
