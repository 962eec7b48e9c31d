package repository

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
)

const (
	versionPath = "version"
	channelPath = "release-channel"
)

// Channels lists the release channels, from the least to the most stable. Other tags, such as
// "main", aren't release channels.
func Channels() []string {
	return []string{"alpha", "beta", "early-access", "stable", "rock-solid", "lts"}
}

// IsChannel reports whether a tag is a release channel.
func IsChannel(tag string) bool { return slices.Contains(Channels(), tag) }

// Repository is a repository of packages.
type Repository struct {
	Client *registry.Client
	// Root is REPO without tag and digest, or a layout directory.
	Root registry.Reference
	// TempDir is the parent directory for unpacked metadata. Empty means the system's temporary
	// directory.
	TempDir string
}

// Listing returns the reference of the tag that lists a package.
func (r Repository) Listing(name string) registry.Reference { return r.Root.WithTag(name) }

// Bundle returns the reference of the bundle of a version.
func (r Repository) Bundle(name, version string) registry.Reference {
	return r.Root.Below(name).WithTag(version)
}

// Metadata returns the reference of the metadata of a version.
func (r Repository) Metadata(name, version string) registry.Reference {
	if r.Root.IsLayout() {
		return r.Root.WithTag(versionPath + "/" + version)
	}
	return r.Root.Below(name).Below(versionPath).WithTag(version)
}

// Channel returns the reference of the metadata of a release channel.
func (r Repository) Channel(name, channel string) registry.Reference {
	return r.Root.Below(name).Below(channelPath).WithTag(channel)
}
