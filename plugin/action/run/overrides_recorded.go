package run

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/images"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// A revision has the overrides of its run. The record has their names, and hashes of the values of charts. So
// the next run can warn without a request for the history.

const maxOverridesInText = 5

// listOverrides returns the overrides that a manifest uses: the deployed images, and then the flags.
func (f *builtFiles) listOverrides(manifest string) []override.Item {
	given := f.conn.loaded.Overrides
	given.Values = f.listValues(manifest)
	return slices.DeleteFunc(append(f.images.listItems(manifest), given.Items()...), func(item override.Item) bool {
		return !slices.ContainsFunc(f.results, func(r builder.Result) bool {
			return r.Manifest == manifest && slices.Contains(r.Overrides, item)
		})
	})
}

// hasOtherOverrides reports whether the overrides of a manifest differ from those of its last run.
func (f *builtFiles) hasOtherOverrides(m plan.Manifest) bool {
	if f.recorded != nil {
		return f.recorded.HasOtherImages()
	}
	o := f.compareOverrides(m)
	given := o.Given[:min(len(o.Given), state.MaxOverrides)]
	return o.HasMissing() || len(override.FindMissing(given, o.LastRun.Overrides)) > 0 || f.releases().HasOtherSetValues(m.Name)
}

// listDeployedKeys returns the keys of --set and its variants that the charts used in the last run, by manifest.
func (f *builtFiles) listDeployedKeys() map[string][]string {
	keys := map[string][]string{}
	for manifest, rec := range f.set.records {
		for _, name := range rec.LastRun.Overrides {
			if item := override.ParseName(name); item.IsSet() {
				keys[manifest] = append(keys[manifest], item.Key)
			}
		}
	}
	return keys
}

// describeOverrides returns the overrides for the revision of a manifest.
func (f *builtFiles) describeOverrides(manifest string) (all []history.Override) {
	for _, item := range f.listOverrides(manifest) {
		o := history.Override{Flag: item.Flag, Key: item.Key}
		if item.Flag == override.FlagImage {
			o.Image = item.Value
			o.Source = f.images.findSource(manifest, item.Key)
		} else {
			o.Hash = item.Hash(f.set.hasher.Key)
		}
		all = append(all, o)
	}
	for _, r := range f.results {
		if r.Manifest == manifest {
			f.addValues(r, all)
		}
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
