package scan

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/repository"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Known is what the cluster knows about a repository.
type Known struct {
	// Packages are those in the status of the PackageRepository.
	Packages []string
	// Versions maps packages to the versions that have an ApplicationPackageVersion.
	Versions map[string][]string
}

// Version identifies a version of a package.
type Version struct{ Package, Version string }

// Result is the result of a scan.
type Result struct {
	// New versions have no object yet. Present versions have an object and are in the
	// registry. Gone versions have an object but are missing in the registry. Only a full
	// scan finds those.
	New, Present, Gone []Version
	// Packages are all packages known after the scan.
	Packages []api.PackageInfo
	// Channels maps packages to their release channels and versions. Packages whose
	// channels couldn't be read are missing.
	Channels map[string]map[string]string
	// Report is for the status of the operation.
	Report api.OperationPackages
}

// Decide compares the contents of a repository with the known versions.
func Decide(known Known, found Found, full bool) Result {
	d := &decision{known: known, full: full, seen: map[string]bool{}}
	d.Channels = map[string]map[string]string{}
	names := []string{}
	for _, p := range found.Packages {
		names = append(names, p.Name)
		d.decidePackage(p)
	}
	for _, i := range found.Ignored {
		d.fail("", api.VersionError{Version: i.Tag, Message: i.Reason})
	}
	if full {
		d.addRemovedVersions()
	}
	all := repository.Merge(known.Packages, names, full)
	for _, name := range all {
		d.Packages = append(d.Packages, api.PackageInfo{Name: name, Type: bundle.TypeApplication})
	}
	for _, name := range names {
		d.Report.Discovered = append(d.Report.Discovered, api.PackageInfo{Name: name, Type: bundle.TypeApplication})
	}
	d.Report.Total = len(names)
	d.Report.NewVersionsOverall = len(d.New)
	d.limitFailed()
	return d.Result
}

type decision struct {
	Result
	known Known
	full  bool
	// seen has the packages that were listed, including those whose versions couldn't be
	// read.
	seen map[string]bool
}

// decidePackage processes one package.
func (d *decision) decidePackage(p PackageFound) {
	d.seen[p.Name] = true
	d.Report.ProcessedOverall++
	known := d.known.Versions[p.Name]
	if p.Err != nil && (d.full || len(known) == 0 || !errors.Is(p.Err, repository.ErrNoVersions)) {
		d.fail(p.Name, append([]api.VersionError{{Message: p.Err.Error()}}, listIgnored(p.Versions)...)...)
		return
	}
	fresh := 0
	for _, version := range p.Versions.Names {
		if slices.Contains(known, version) {
			d.Present = append(d.Present, Version{p.Name, version})
			continue
		}
		d.New = append(d.New, Version{p.Name, version})
		fresh++
	}
	if d.full {
		for _, version := range known {
			if !slices.Contains(p.Versions.Names, version) {
				d.Gone = append(d.Gone, Version{p.Name, version})
			}
		}
	}
	d.Report.Processed = append(d.Report.Processed, api.ProcessedPackage{
		Name:          p.Name,
		Type:          bundle.TypeApplication,
		FoundVersions: len(p.Versions.Names),
		NewVersions:   fresh,
	})
	d.addNotes(p)
}

// addNotes reports problems that don't keep a package from being processed: ignored tags and
// unreadable channels.
func (d *decision) addNotes(p PackageFound) {
	faults := listIgnored(p.Versions)
	if p.ChannelsErr != nil {
		faults = append(faults, api.VersionError{Version: "release-channel", Message: p.ChannelsErr.Error()})
	} else if len(p.Channels) > 0 {
		d.Channels[p.Name] = maps.Clone(p.Channels)
	}
	if len(faults) > 0 {
		d.fail(p.Name, faults...)
	}
}

// The report is part of an object's status, so the number and length of its errors are
// limited.
const (
	// maxFaults limits the errors per package, maxFailedPackages the packages with errors.
	maxFaults, maxFailedPackages = 10, 50
	// maxFaultBytes limits each text, in bytes.
	maxFaultBytes = 512
)

func (d *decision) fail(name string, faults ...api.VersionError) {
	if name == "" {
		name = "(repository)"
	}
	last := len(d.Report.Failed) - 1
	if last >= 0 && d.Report.Failed[last].Name == name {
		faults = append(d.Report.Failed[last].Errors, faults...)
	} else {
		d.Report.Failed = append(d.Report.Failed, api.FailedPackage{Name: name})
		last++
	}
	if len(faults) > maxFaults {
		faults = append(slices.Clone(faults[:maxFaults-1]), api.VersionError{Message: "more errors are not listed"})
	}
	for i := range faults {
		text := faults[i].Message
		if len(text) > maxFaultBytes {
			faults[i].Message = strings.ToValidUTF8(text[:maxFaultBytes], "") + "…"
		}
	}
	d.Report.Failed[last].Errors = faults
}

// limitFailed limits the number of packages with errors. It drops packages that were processed
// despite their errors first.
func (d *decision) limitFailed() {
	if len(d.Report.Failed) <= maxFailedPackages {
		return
	}
	broken := map[string]bool{}
	for _, f := range d.Broken() {
		broken[f.Name] = true
	}
	slices.SortStableFunc(d.Report.Failed, func(a, b api.FailedPackage) int {
		switch {
		case broken[a.Name] == broken[b.Name]:
			return 0
		case broken[a.Name]:
			return -1
		}
		return 1
	})
	d.Report.Failed = d.Report.Failed[:maxFailedPackages]
}

// addRemovedVersions adds the versions of packages that are no longer listed.
func (d *decision) addRemovedVersions() {
	for _, name := range slices.Sorted(maps.Keys(d.known.Versions)) {
		if d.seen[name] {
			continue
		}
		for _, version := range d.known.Versions[name] {
			d.Gone = append(d.Gone, Version{name, version})
		}
	}
}

func listIgnored(o repository.Offer) []api.VersionError {
	var all []api.VersionError
	for _, i := range o.Ignored {
		all = append(all, api.VersionError{Version: i.Tag, Message: "ignored: " + i.Reason})
	}
	return all
}

// Refuse removes new versions that can't have an object, and reports the reasons.
func (r *Result) Refuse(versions map[Version]string) {
	if len(versions) == 0 {
		return
	}
	d := &decision{Result: *r}
	for _, v := range r.New {
		if why, ok := versions[v]; ok {
			d.fail(v.Package, api.VersionError{Version: v.Version, Message: why})
		}
	}
	d.New = slice.Filter(r.New, func(v Version) bool { _, ok := versions[v]; return !ok })
	d.Report.NewVersionsOverall = len(d.New)
	for i := range d.Report.Processed {
		p := &d.Report.Processed[i]
		for v := range versions {
			if v.Package == p.Name {
				p.NewVersions--
			}
		}
	}
	d.limitFailed()
	*r = d.Result
}

// Broken returns the packages that couldn't be processed. Such packages make the scan fail.
func (r Result) Broken() []api.FailedPackage {
	processed := map[string]bool{"(repository)": true}
	for _, p := range r.Report.Processed {
		processed[p.Name] = true
	}
	var broken []api.FailedPackage
	for _, f := range r.Report.Failed {
		if !processed[f.Name] {
			broken = append(broken, f)
		}
	}
	return broken
}
