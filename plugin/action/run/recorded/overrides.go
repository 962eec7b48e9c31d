package recorded

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/images"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// listDeployed returns the overrides of a revision that the record still has.
func listDeployed(rec *state.Record, base history.Revision) []history.Override {
	return slice.Reject(base.Overrides, func(o history.Override) bool {
		return images.WasDropped(rec, override.Item{Flag: o.Flag, Key: o.Key})
	})
}

// replaceOverrides returns the overrides of the new revision, and the arguments of --image for the recorded objects. An
// earlier override may have renamed an image. The first result then has the name in the files, and the second the new one.
func replaceOverrides(deployed []history.Override, typed []override.Item) (all []history.Override, arguments []string) {
	all = slices.Clone(deployed)
	for _, item := range typed {
		i := slices.IndexFunc(all, func(o history.Override) bool {
			return o.Flag == override.FlagImage && (o.Key == item.Key || nameResult(o) == item.Key)
		})
		if i < 0 {
			i = len(all)
			all = append(all, history.Override{Flag: override.FlagImage, Key: item.Key})
		}
		name := nameResult(all[i])
		image := item.Value
		if version, keepsName := strings.CutPrefix(image, "*"); keepsName {
			image = name + version
		}
		all[i] = history.Override{Flag: override.FlagImage, Key: all[i].Key, Image: image}
		arguments = append(arguments, name+"="+image)
	}
	return all, arguments
}

// nameResult returns the name that an image has after an override.
func nameResult(o history.Override) string {
	return cmp.Or(strings.TrimPrefix(override.ParseImageName(o.Image), "*"), o.Key)
}

// HasOtherImages reports whether the overrides of the release differ from the deployed ones.
func (r *Release) HasOtherImages() bool {
	return !maps.Equal(history.Revision{Overrides: r.deployed}.ListImages(), r.Revision.ListImages())
}
