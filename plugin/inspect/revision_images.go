package inspect

import (
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// ListChangedImages returns the sorted images that the run of a revision has given to containers. It leaves out
// secret values, and objects whose content is lost.
func ListChangedImages(h *history.History, number int) ([]string, error) {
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
		if existed && old.Body == nil {
			continue
		}
		oldImages := override.ListImages(old.Body)
		for field, image := range override.ListImages(e.Body) {
			if image != oldImages[field] && !mask.IsKeyed(image) {
				changed.Insert(image)
			}
		}
	}
	return sets.List(changed), nil
}
