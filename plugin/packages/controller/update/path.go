package update

import (
	"fmt"
	"maps"
	"slices"

	"github.com/Masterminds/semver/v3"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

// Versions are the versions of one package in one repository, by name.
type Versions map[string]Version

// listNewer lists the versions that a mode may install after start, the lowest first. No mode
// installs a pre-release.
func (all Versions) listNewer(start, mode string) []Version {
	var out []Version
	for _, v := range all {
		if !v.Installable || !kinds.IsHigherVersion(v.Name, start) || semver.MustParse(v.Name).Prerelease() != "" {
			continue
		}
		part, _ := distance(semver.MustParse(start), semver.MustParse(v.Name))
		if mode == api.UpdateAuto || part == "patches" {
			out = append(out, v)
		}
	}
	slices.SortFunc(out, func(a, b Version) int { return semver.MustParse(a.Name).Compare(semver.MustParse(b.Name)) })
	return out
}

// Path lists the steps from start to the highest reachable version. Each step is as large as
// possible.
func (all Versions) Path(start, mode string) []string {
	line := append([]Version{all[start]}, all.listNewer(start, mode)...)
	end := make([]int, len(line))
	next := make([]int, len(line))
	for i := range slices.Backward(line) {
		end[i] = i
		for j := len(line) - 1; j > i; j-- {
			if end[j] > end[i] && Check(line[i], line[j]).Text == "" {
				end[i] = end[j]
				next[i] = j
			}
		}
	}
	var out []string
	for i := next[0]; i > 0; i = next[i] {
		out = append(out, line[i].Name)
	}
	return out
}

// SkipRefusing returns the versions without those that an automatic update would choose next,
// although check refuses them. refusalErr is about the first of them, or nil.
func (all Versions) SkipRefusing(
	app *api.Application, check func(version string) error,
) (_ Versions, refusalErr error) {
	_, known := all[app.InstalledVersion()]
	if !known || !app.Spec.Update.Automatic() {
		return all, nil
	}
	rest := maps.Clone(all)
	for {
		next := rest.Status(app, true).AutomaticVersion
		if next == app.InstalledVersion() {
			return rest, refusalErr
		}
		err := check(next)
		if err == nil {
			return rest, refusalErr
		}
		delete(rest, next)
		if refusalErr == nil {
			refusalErr = fmt.Errorf("the automatic update skips %s: %w", next, err)
		}
	}
}

// Status returns status.update, or nil. An automatic mode keeps a chosen version until it is
// installed, and only chooses the next one while the application is settled.
func (all Versions) Status(app *api.Application, settled bool) *api.UpdateStatus {
	at := app.InstalledVersion()
	out := &api.UpdateStatus{}
	if _, known := all[at]; !known {
		return nil
	}
	policy := app.Spec.Update
	old := app.Status.Update
	if policy.Automatic() {
		path := all.Path(at, policy.Mode)
		isChosen := func(v Version) bool { return v.Name == old.AutomaticVersion }
		switch {
		case old != nil && slices.ContainsFunc(all.listNewer(at, policy.Mode), isChosen):
			at = old.AutomaticVersion
		case settled && len(path) > 0:
			at = path[0]
		}
		out.AutomaticVersion = at
	}
	out.Plan = all.Path(at, api.UpdateAuto)
	if len(out.Plan) == 0 && out.AutomaticVersion == "" {
		return nil
	}
	return out
}
