package instance

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// Origins maps the path of each value to its origin: "default", "settings" or a hook. overwritten
// describes the user's settings that a hook has changed. Neither has secret values.
func (i *Instance) Origins() (origins map[string]string, overwritten []string) {
	i.mu.Lock()
	given := i.given
	settings := i.settings
	values := i.values
	patches := i.patches
	i.mu.Unlock()
	origins = map[string]string{}
	shown := i.MaskValues(values)
	for path, leaf := range report.Leaves(shown) {
		from := "default"
		if _, set := leaf.In(given); set {
			from = "settings"
		}
		origins[path] = cmp.Or(patches.Author(leaf.Keys), from)
	}
	for path, leaf := range report.Leaves(i.MaskValues(given)) {
		wanted, _ := leaf.In(settings)
		found, _ := leaf.In(values)
		_, empty := leaf.Value.(map[string]any)
		author := patches.Author(leaf.Keys)
		if author != "" && !empty && !object.Equal(wanted, found) {
			overwritten = append(overwritten, fmt.Sprintf("%s sets %s to %s, but spec.settings has %s",
				author, path, leaf.Text(shown), report.ValueText(leaf.Value)))
		}
	}
	slices.Sort(overwritten)
	return origins, overwritten
}
