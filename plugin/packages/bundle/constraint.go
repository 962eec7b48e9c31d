package bundle

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/Masterminds/semver/v3"
)

// devVersion is the version of software in development. It counts as devCountsAs, which is newer
// than all releases.
const (
	devVersion     = "dev"
	devCountsAs    = "2.0.0"
	optionalSuffix = "!optional"
)

// Constraint is a version constraint, such as ">= 1.29, < 2". The zero value allows every
// version.
type Constraint struct {
	text   string
	parsed *semver.Constraints
}

// ParseConstraint parses a version constraint. It returns the zero Constraint for an empty
// text.
func ParseConstraint(text string) (Constraint, error) {
	text = strings.TrimSpace(text)
	if text == "" {
		return Constraint{}, nil
	}
	parsed, err := semver.NewConstraint(text)
	if err != nil {
		return Constraint{}, fmt.Errorf("wanted a version range such as %q, found %q: %w", ">= 1.29, < 2", text, err)
	}
	return Constraint{text: text, parsed: parsed}, nil
}

// String returns the original text of the constraint, or "" for the zero value.
func (c Constraint) String() string { return c.text }

// MarshalText writes the original text of the constraint.
func (c Constraint) MarshalText() ([]byte, error) { return []byte(c.text), nil }

// IsZero reports whether the constraint allows every version, even an invalid one.
func (c Constraint) IsZero() bool { return c.parsed == nil }

// Allows reports whether a version satisfies the constraint. It ignores pre-release and build
// metadata: v1.30.2-gke.100 and v1.30.2+k3s1 count as 1.30.2. The version "dev" counts as
// 2.0.0.
func (c Constraint) Allows(version string) (bool, error) {
	if c.IsZero() {
		return true, nil
	}
	v, err := coreVersion(version)
	if err != nil {
		return false, err
	}
	return c.parsed.Check(v), nil
}

// coreVersion parses a version and returns its MAJOR.MINOR.PATCH.
func coreVersion(text string) (*semver.Version, error) {
	if text == devVersion {
		return semver.NewVersion(devCountsAs)
	}
	v, err := semver.NewVersion(text)
	if err != nil {
		return nil, fmt.Errorf("wanted a version such as v1.29.3, found %q: %w", text, err)
	}
	return semver.New(v.Major(), v.Minor(), v.Patch(), "", ""), nil
}

// preRelease matches the suffix of a pre-release that may be part of an object's name.
var preRelease = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`)

// maxVersionBytes is the limit for the value of a label.
const maxVersionBytes = 63

// IsPackageVersion reports whether a text is a valid tag for a version of a package:
// vMAJOR.MINOR.PATCH, or a pre-release in lower case such as v1.2.3-rc.1.
func IsPackageVersion(text string) bool {
	core, suffix, isPreRelease := strings.Cut(text, "-")
	if !isPreRelease {
		return IsVersion(text)
	}
	_, err := semver.StrictNewVersion(strings.TrimPrefix(text, "v"))
	return err == nil && IsVersion(core) && preRelease.MatchString(suffix) && len(text) <= maxVersionBytes
}

// IsVersion reports whether a text is vMAJOR.MINOR.PATCH, without a suffix.
func IsVersion(text string) bool {
	rest, ok := strings.CutPrefix(text, "v")
	if !ok {
		return false
	}
	v, err := semver.StrictNewVersion(rest)
	return err == nil && v.Prerelease() == "" && v.Metadata() == ""
}
