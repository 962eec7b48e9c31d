package images

import (
	"fmt"
	"maps"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
)

// CheckMoved returns an error if the files would replace an image of an object that another manifest has
// applied. The live image may be an override, and the history of the new manifest can't tell.
func CheckMoved(live, desired map[string]any, overrides []override.Item) error {
	running := override.ListImages(live)
	wanted := override.ListImages(desired)
	for _, field := range slices.Sorted(maps.Keys(wanted)) {
		image := wanted[field]
		name := override.ParseImageName(image)
		current := running[field]
		if current == "" { // the container may have had another name
			current = findByName(running, name)
		}
		if current != "" && current != image && !isOverridden(image, overrides) {
			err := fmt.Errorf("it comes from another manifest, and its image %s may be an override", current)
			return suggestImageFlag(err, name, current)
		}
	}
	return nil
}

// findByName returns the first image with a name, or "".
func findByName(images map[string]string, name string) string {
	for _, image := range slices.Sorted(maps.Values(images)) {
		if override.ParseImageName(image) == name {
			return image
		}
	}
	return ""
}
