package run

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/images"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// A revision has the overrides of its run. The record has only their names, so that the next run can
// warn without a request for the history.

const (
	// maxRecordedOverrides limits the size of the record's annotation.
	maxRecordedOverrides = 100
	maxOverridesInText   = 5
)

// listOverrides returns the overrides that a manifest uses: the deployed images, and then the flags.
func (f *builtFiles) listOverrides(manifest string) []override.Item {
	return slices.DeleteFunc(append(f.images.listItems(manifest), f.loaded.Overrides.Items()...), func(item override.Item) bool {
		return !slices.ContainsFunc(f.results, func(r build.Result) bool {
			return r.Manifest == manifest && slices.Contains(r.Overrides, item)
		})
	})
}

// describeOverrides returns the overrides for the revision of a manifest.
func (f *builtFiles) describeOverrides(manifest string) (all []history.Override) {
	for _, item := range f.listOverrides(manifest) {
		o := history.Override{Flag: item.Flag, Key: item.Key}
		if item.Flag == override.FlagImage {
			o.Image = item.Value
			o.Source = f.images.findSource(manifest, item.Key)
		} else {
			o.Hash = item.Hash(f.hasher.Key)
		}
		all = append(all, o)
	}
	return all
}

// describeFileImages returns history.Settings.FileImages. An override that hides a change of the files keeps the
// earlier images, so that the next run reports the change too.
func (f *builtFiles) describeFileImages(manifest string) map[string][]string {
	byName := map[string][]string{}
	for _, r := range f.results {
		if r.Manifest != manifest {
			continue
		}
		for image := range sets.New(r.ReplacedImages...) {
			name := override.ParseImageName(image)
			byName[name] = images.ListReplaced(r, name)
			kept := f.images.findKept(manifest, name)
			if len(kept.ListHidden(r, name)) > 0 {
				byName[name] = kept.FileImages
			}
		}
	}
	return byName
}

// warnAboutMissingOverrides adds a warning for each manifest that changes and lacks an override of its
// last run. An unchanged manifest gets none, since its files now have the same values.
func (p *Planned) warnAboutMissingOverrides() {
	for _, m := range p.Plan.Manifests {
		differs := func(o *plan.Object) bool { return o.Manifest == m.Name && o.Op != plan.OpNone }
		isLeftOver := func(l plan.Leftover) bool { return l.Manifest == m.Name }
		if m.Record == nil {
			continue
		}
		hasChanges := m.Repair != "" ||
			slices.ContainsFunc(p.Plan.Objects, differs) ||
			slices.ContainsFunc(p.Plan.Leftover, isLeftOver)
		if !hasChanges {
			continue
		}
		var given []string
		for _, item := range p.files.listOverrides(m.Name) {
			given = append(given, item.String())
		}
		missing := findMissingOverrides(m.Record.LastRun.Overrides, given)
		if p.loaded.UsesDeployedImages() { // deployedImages.check has explained each image
			missing = slices.DeleteFunc(missing, isImageOverride)
		}
		missing = slice.Reject(missing, func(name string) bool { return p.files.hasCaughtUp(m.Name, name) })
		if len(missing) > 0 {
			p.Plan.Findings.Add(plan.Warning(plan.TypeDroppedOverride, "%s", describeMissingOverrides(m.Name, missing)).In(m.Name))
		}
	}
}

// hasCaughtUp reports whether the files now have the image that an override has deployed.
func (f *builtFiles) hasCaughtUp(manifest, name string) bool {
	if !isImageOverride(name) {
		return false
	}
	project := images.NewProject(f.records, nil)
	return slices.ContainsFunc(f.results, func(r build.Result) bool {
		return r.Manifest == manifest && project.HasRecordedVersions(r, override.ParseName(name).Key)
	})
}

func describeMissingOverrides(manifest string, missing []string) string {
	text := fmt.Sprintf("manifest %s: the last run had %s, and this run doesn't. Overrides aren't reused, so the values of the files apply",
		manifest, wording.List(missing, maxOverridesInText))
	if slices.ContainsFunc(missing, isImageOverride) {
		text += ". To keep the deployed images, use --keep-images"
	}
	return text
}

func isImageOverride(name string) bool { return override.ParseName(name).Flag == override.FlagImage }

// findMissingOverrides returns the names in last that aren't given.
func findMissingOverrides(last, given []string) []string {
	return slice.Filter(last, func(name string) bool {
		return !slices.ContainsFunc(given, func(other string) bool {
			return normalizeOverride(other) == normalizeOverride(name)
		})
	})
}

// normalizeOverride removes the parts of a name that may change between two runs with the same intent.
func normalizeOverride(name string) string {
	item := override.ParseName(name)
	flag := item.Flag
	key := item.Key
	switch {
	case strings.HasPrefix(flag, override.FlagSet):
		flag = override.FlagSet
	case flag == override.FlagValues && (key == "-" || filepath.IsAbs(key)): // a pipe or a temporary file
		key = ""
	case flag == override.FlagValues:
		key = filepath.Clean(key)
	}
	return flag + " " + key
}
