package instance

import (
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
)

// Secrets returns the settings and values that the schemas mark as secret.
func (i *Instance) Secrets() []any {
	return append(i.shared.Schemas.Secrets(i.Settings()), i.shared.Schemas.Secrets(i.Values())...)
}

// Masker returns the masker of the application, with the marked secrets and the tracked ones.
func (i *Instance) Masker() mask.Masker {
	i.tracker.NoteValues(i.Settings(), i.Values())
	return i.tracker.AddTo(i.masker).With(mask.AsSecret(i.Secrets()))
}

// Scrub masks secret settings and values in a text.
func (i *Instance) Scrub(text string) string { return i.Masker().Scrub(text) }

// MaskValues returns a copy of settings or values with secrets masked.
func (i *Instance) MaskValues(of map[string]any) map[string]any { return i.shared.Schemas.Mask(of) }

// noteRendered finds the values of hooks that the templates have put into Secrets.
func (i *Instance) noteRendered(values map[string]any, patches output.ValuesPatch, rendered []object.Object) {
	var bodies []map[string]any
	for _, o := range rendered {
		bodies = append(bodies, o.Body)
	}
	i.tracker.NoteNames(bodies)
	i.noteSecrets(values, patches, bodies, nil)
}

// noteSecrets finds the values of hooks that the Secrets among bodies contain.
func (i *Instance) noteSecrets(values map[string]any, patches output.ValuesPatch, bodies []map[string]any, publicNames sets.Set[string]) {
	i.tracker.NoteSecrets(bodies, values, func(keys []string, text string) bool {
		return patches.Author(cutAtList(values, keys)) != "" && !publicNames.Has(text)
	})
}

// cutAtList returns the keys up to the first list, since they lack the positions that the paths of patches have.
func cutAtList(values map[string]any, keys []string) []string {
	for depth, key := range keys {
		below, isMap := values[key].(map[string]any)
		if !isMap {
			return keys[:depth+1]
		}
		values = below
	}
	return keys
}
