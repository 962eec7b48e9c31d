package foreign

import (
	"path"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// addImages translates the arguments of kubectl set image: a workload, and CONTAINER=IMAGE for some containers.
func (t *translation) addImages() {
	t.answer("set image", "use --image, which changes every container with that image in the manifest. "+
		`Check the diff, and then use "apply" in place of "diff"`)
	var name string
	var images []string
	for _, word := range t.arguments {
		_, image, isImage := strings.Cut(word, "=")
		switch {
		case !isImage:
			name = path.Base(word)
		case image == override.ParseImageName(image):
			images = append(images, image+":latest")
		default:
			images = append(images, image)
		}
	}
	if name == "" || len(images) == 0 {
		t.answer("the arguments", "wanted the name of a manifest, and --image NAME:TAG")
		t.isUnclear = true
		return
	}
	t.answer("the workload", `name its manifest, if that has another name. Without one, "state adopt" records the objects`)
	t.words = append(t.words, t.quoteName(name))
	for _, image := range slices.Compact(images) {
		t.words = append(t.words, "--image", shell.Quote(image))
	}
}
