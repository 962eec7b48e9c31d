package inspect

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// ListChangedImages returns the sorted images that the run of a revision has given to containers. It leaves out
// the images that the diff of the revision masks, and objects whose content is lost.
func (r *Set) ListChangedImages(h *history.History, number int) ([]string, error) {
	before, err := h.Before(number)
	if err != nil {
		return nil, err
	}
	after, err := h.Objects(number)
	if err != nil {
		return nil, err
	}

	earlier := state.RecordOf(h.Manifest, before)
	changed := sets.New[string]()
	for _, e := range after {
		old, existed := earlier.Find(e.Key.Ref())
		if !existed || old.Body != nil {
			changed.Insert(listNewImages(r.Loader.Masker(false), &r.Rules, old, e)...)
		}
	}
	return sets.List(changed), nil
}

func listNewImages(masker mask.Masker, config *rules.Config, old, e state.Entry) (found []string) {
	oldImages := override.ListImages(old.Body)
	images := override.ListImages(e.Body)
	if maps.Equal(images, oldImages) {
		return nil
	}
	masker = masker.WithRules(slices.Concat(rules.MaskRulesFor(config, e.Body, old.Body), old.HiddenPaths(), e.HiddenPaths()))
	_, masked := masker.Pair(old.Body, e.Body)
	for field, image := range override.ListImages(masked) {
		isVisible := image == images[field] && !mask.IsKeyed(image)
		if isVisible && image != oldImages[field] {
			found = append(found, image)
		}
	}
	return found
}
