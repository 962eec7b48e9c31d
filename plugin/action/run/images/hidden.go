package images

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// ListReplaced returns the sorted images of a manifest's files that the override for a name has replaced.
func ListReplaced(r builder.Result, name string) []string {
	replaced := sets.New[string]()
	for _, image := range r.ReplacedImages {
		if override.ParseImageName(image) == name {
			replaced.Insert(r.Secrets.Scrub(image))
		}
	}
	return sets.List(replaced)
}

// ListHidden returns the images that the files have got since an override was chosen, and that differ from it.
func (d Deployed) ListHidden(r builder.Result, name string) []string {
	if len(d.FileImages) == 0 {
		return nil
	}
	item := override.Item{Key: name, Value: d.Image}
	if override.ParseImageName(d.Image) == d.Image { // it only sets the registry, and keeps the tag of the files
		return nil
	}
	return slice.Reject(ListReplaced(r, name), func(image string) bool {
		return slices.Contains(d.FileImages, image) || item.HasProduced(image)
	})
}
