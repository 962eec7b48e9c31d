package chartsource

import (
	"fmt"
	"slices"
	"strings"

	"github.com/Masterminds/semver/v3"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// chooseVersion returns the highest version that the constraint allows. An empty constraint
// allows every version except pre-releases. Entries that aren't versions are ignored.
// An exact version only matches itself, including its build metadata.
func chooseVersion(wanted string, versions []string) (string, error) {
	if slices.Contains(versions, wanted) {
		return wanted, nil
	}
	text := wanted
	if text == "" {
		text = "*"
	}
	constraint, err := semver.NewConstraint(text)
	if err != nil {
		return "", unlistedError{fmt.Errorf("version %q: wanted a version such as 1.2.3 or a constraint such as ^1.2", wanted)}
	}
	var found *semver.Version
	for _, v := range versions {
		version, err := semver.NewVersion(v)
		if err == nil && constraint.Check(version) && (found == nil || version.GreaterThan(found)) {
			found = version
		}
	}
	if found == nil {
		return "", unlistedError{fmt.Errorf("wanted %s, found these versions: %s",
			describe(wanted), describeNewest(versions))}
	}
	return found.Original(), nil
}

// chooseTag is chooseVersion for the tags of a registry. As in Helm, complete versions win, since a tag such as 4821937
// is usually a commit.
func chooseTag(wanted string, tags []string) (string, error) {
	complete := slice.Filter(tags, isCompleteVersion)
	if len(complete) == 0 || slices.Contains(tags, wanted) {
		return chooseVersion(wanted, tags)
	}
	tag, err := chooseVersion(wanted, complete)
	if err == nil || wanted == "" {
		return tag, err
	}
	// A tag such as 2.1 may be the only one that the constraint allows.
	return chooseVersion(wanted, slice.Filter(tags, func(tag string) bool { return strings.Contains(tag, ".") }))
}

// isCompleteVersion reports whether a text has a major, a minor and a patch version. It may begin with v.
func isCompleteVersion(text string) bool {
	_, err := semver.StrictNewVersion(strings.TrimPrefix(text, "v"))
	return err == nil
}

func describe(wanted string) string {
	if wanted == "" {
		return "a stable release (a pre-release needs its exact version)"
	}
	return "version " + wanted
}

// maxListedVersions is the number of versions that an error lists.
const maxListedVersions = 5

// describeNewest formats the highest versions for an error.
func describeNewest(versions []string) string {
	var all []*semver.Version
	for _, v := range versions {
		if version, err := semver.NewVersion(v); err == nil {
			all = append(all, version)
		}
	}
	if len(all) == 0 {
		return "none"
	}
	slices.SortFunc(all, func(a, b *semver.Version) int { return b.Compare(a) })
	var names []string
	for _, v := range all[:min(len(all), maxListedVersions)] {
		names = append(names, v.Original())
	}
	text := strings.Join(names, ", ")
	if len(all) > maxListedVersions {
		text += " …"
	}
	return text
}
