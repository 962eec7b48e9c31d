package update

import (
	"fmt"
	"maps"

	"github.com/Masterminds/semver/v3"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// Version is a version of a package with its rules.
type Version struct {
	Name               string
	Upgrade, Downgrade api.VersionCompatibilityRule
	// Installable means that its metadata is loaded and its registry still has it.
	Installable bool
}

// ReadVersion reads an ApplicationPackageVersion.
func ReadVersion(v *api.ApplicationPackageVersion) Version {
	_, draft := v.Labels[api.LabelDraft]
	m := v.Status.PackageMetadata
	out := Version{
		Name:        v.Spec.PackageVersion,
		Installable: m != nil && !draft && v.Labels[api.LabelExistInRegistry] != "false",
	}
	if m == nil || m.VersionCompatibilityRules == nil {
		return out
	}
	if r := m.VersionCompatibilityRules.Upgrade; r != nil {
		out.Upgrade = *r
	}
	if r := m.VersionCompatibilityRules.Downgrade; r != nil {
		out.Downgrade = *r
	}
	return out
}

// Refusal says why a change of the version isn't allowed. The zero value allows it.
type Refusal struct {
	Text string
	// Declared is false if the package has no rules, so that only Deckhouse's defaults forbid the
	// change.
	Declared bool
}

// Check checks a version change. If the new version has upgrade.from, that rule decides. Otherwise
// the steps of the old version limit the most significant part of the version that changes.
func Check(from, to Version) Refusal {
	a, errA := semver.NewVersion(from.Name)
	b, errB := semver.NewVersion(to.Name)
	refuse := func(declared bool, format string, args ...any) Refusal {
		return Refusal{fmt.Sprintf("incompatible version: %s can't follow %s: ",
			to.Name, from.Name) + fmt.Sprintf(format, args...), declared}
	}
	if errA != nil || errB != nil {
		return refuse(false, "the versions can't be compared")
	}
	if b.GreaterThan(a) && to.Upgrade.From != "" {
		final := semver.New(a.Major(), a.Minor(), a.Patch(), "", "") // most constraints exclude all pre-releases
		c, err := semver.NewConstraint(to.Upgrade.From)
		if err != nil || (!c.Check(a) && !c.Check(final)) {
			return refuse(true, "its upgrade.from is %q", to.Upgrade.From)
		}
		return Refusal{}
	}
	direction := "upgrade"
	own := from.Upgrade.Step
	limits := map[string]int64{"patches": -1, "minor": 1, "major": 0}
	if b.LessThan(a) {
		direction = "downgrade"
		own = from.Downgrade.Step
		limits["minor"] = 0
		a, b = b, a
	}
	maps.Copy(limits, own)
	part, size := distance(a, b)
	if limits[part] >= 0 && size > uint64(limits[part]) {
		return refuse(len(from.Upgrade.Step)+len(from.Downgrade.Step) > 0, "%s.step.%s of %s is %d",
			direction, part, from.Name, limits[part])
	}
	return Refusal{}
}

// distance returns the highest part in which two versions differ, and the difference.
func distance(low, high *semver.Version) (part string, size uint64) {
	switch {
	case low.Major() != high.Major():
		return "major", high.Major() - low.Major()
	case low.Minor() != high.Minor():
		return "minor", high.Minor() - low.Minor()
	}
	return "patches", high.Patch() - low.Patch()
}
