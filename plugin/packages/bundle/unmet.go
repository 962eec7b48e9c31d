package bundle

import (
	"fmt"
	"strings"
)

// ClusterInfo describes the cluster that requirements are checked against.
type ClusterInfo struct {
	// Kubernetes and Deckhouse are versions. Empty means unknown. An unknown version satisfies
	// no constraint.
	Kubernetes, Deckhouse string
	// Modules maps the enabled modules to their versions.
	Modules map[string]string
}

// Unmet is a requirement that the cluster doesn't meet.
type Unmet struct {
	// Requirement names the requirement, such as "kubernetes" or "module user-authn".
	Requirement string
	// Wanted is the required value, and Found the actual one.
	Wanted, Found string
	// Unchecked means that a version is unknown, so the requirement may be met after all.
	Unchecked bool
}

// String returns one line: "kubernetes: wanted >= 1.30, found 1.29.4".
func (u Unmet) String() string {
	return fmt.Sprintf("%s: wanted %s, found %s", u.Requirement, u.Wanted, u.Found)
}

// Unmet returns the unmet requirements, in the order of their declaration. An invalid version
// satisfies no constraint.
func (r Requirements) Unmet(f ClusterInfo) []Unmet {
	var all []Unmet
	add := func(u *Unmet) {
		if u != nil {
			all = append(all, *u)
		}
	}
	add(versionUnmet("kubernetes", r.Kubernetes, f.Kubernetes))
	add(versionUnmet("deckhouse", r.Deckhouse, f.Deckhouse))
	for _, m := range r.Mandatory {
		add(f.findUnmet(m, true))
	}
	for _, m := range r.Conditional {
		add(f.findUnmet(m, false))
	}
	for _, g := range r.AnyOf {
		add(f.noneFits(g))
	}
	for _, g := range r.NoneOf {
		add(f.someFits(g))
	}
	return all
}

func versionUnmet(name string, c Constraint, version string) *Unmet {
	ok, err := c.Allows(version)
	if ok {
		return nil
	}
	return &Unmet{Requirement: name, Wanted: c.String(), Found: orUnknown(version), Unchecked: err != nil}
}

func orUnknown(version string) string {
	if version == "" {
		return "an unknown version"
	}
	return version
}

// isSatisfied reports whether a module is enabled and its version satisfies the constraint.
func (f ClusterInfo) isSatisfied(m ModuleRequirement) bool {
	version, enabled := f.Modules[m.Name]
	if !enabled {
		return false
	}
	ok, err := m.Constraint.Allows(version)
	return err == nil && ok
}

func (f ClusterInfo) findUnmet(m ModuleRequirement, mandatory bool) *Unmet {
	version, enabled := f.Modules[m.Name]
	switch {
	case f.isSatisfied(m) || (!enabled && !mandatory):
		return nil
	case !enabled:
		return &Unmet{Requirement: "module " + m.Name, Wanted: wantedOf(m), Found: "no enabled module"}
	}
	return versionUnmet("module "+m.Name, m.Constraint, version)
}

func wantedOf(m ModuleRequirement) string {
	if m.Constraint.IsZero() {
		return "any version"
	}
	return m.Constraint.String()
}

func (f ClusterInfo) noneFits(g ModuleGroup) *Unmet {
	var found []string
	unchecked := false
	for _, m := range g.Modules {
		u := f.findUnmet(m, true)
		if u == nil {
			return nil
		}
		if _, enabled := f.Modules[m.Name]; enabled {
			found = append(found, m.Name+" "+u.Found)
			unchecked = unchecked || u.Unchecked
		}
	}
	return &Unmet{
		Requirement: fmt.Sprintf("modules of the group %q", g.Name),
		Wanted:      "one of " + membersOf(g),
		Found:       orNothing(found),
		Unchecked:   unchecked,
	}
}

func (f ClusterInfo) someFits(g ModuleGroup) *Unmet {
	var found []string
	for _, m := range g.Modules {
		if f.isSatisfied(m) {
			found = append(found, strings.TrimSpace(m.Name+" "+f.Modules[m.Name]))
		}
	}
	if len(found) == 0 {
		return nil
	}
	return &Unmet{
		Requirement: fmt.Sprintf("modules of the group %q", g.Name),
		Wanted:      "none of " + membersOf(g),
		Found:       orNothing(found),
	}
}

func membersOf(g ModuleGroup) string {
	names := make([]string, len(g.Modules))
	for i, m := range g.Modules {
		names[i] = strings.TrimSpace(m.Name + " " + m.Constraint.String())
	}
	return strings.Join(names, ", ")
}

func orNothing(found []string) string {
	if len(found) == 0 {
		return "none of them"
	}
	return strings.Join(found, ", ")
}
