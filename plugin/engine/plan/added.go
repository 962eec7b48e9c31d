package plan

import (
	"slices"

	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
)

// AddedField is a live field that isn't in the files, and that a person's tool wrote.
type AddedField struct {
	At fieldpath.Path
	// Aliases are the paths to which the server copies the value.
	Aliases []fieldpath.Path
	// Author is the tool that last wrote the field or a part of it.
	Author compare.Author
	// Protected is the reason why the field is never removed, or "".
	Protected string
	// Remove is set if the update of the object removes the field.
	Remove bool
	// Overwritten is set if the field stands in for a field of the files, such as value for valueFrom.
	// It is then a difference of the object, and only its value counts as added by hand.
	Overwritten bool
}

// Paths returns the path of the field and its aliases.
func (f AddedField) Paths() []fieldpath.Path { return append(slices.Clip(f.Aliases), f.At) }

// Removes reports whether the operation removes a field that was added by hand.
func (o *Object) Removes(f AddedField) bool {
	return o.Op == OpReplace || (o.Op == OpUpdate && f.Remove)
}
