package inspect

import (
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// CheckNamed returns an error for each manifest that the user has named, and that has no selected record. Such a name
// or -n is often mistyped. Call it after the records were read.
func (r *Set) CheckNamed() []error {
	var missing []error
	for _, name := range r.Loaded.Source.Manifests {
		isSelected := slices.ContainsFunc(r.Records, func(at state.Address) bool { return at.Manifest == name })
		switch {
		case !isSelected:
			missing = append(missing, fmt.Errorf("manifest %s has no record in namespace %s: check -n, or omit it", name, r.namespace))
		case r.unrecorded.Has(name):
			missing = append(missing, fmt.Errorf("manifest %s has no record. `%s state list` shows the recorded manifests",
				name, r.Loader.Program))
		}
	}
	return missing
}

// CountLeftOut returns the number of recorded objects that -n has filtered out. It omits the records that the user
// may not read.
func (r *Set) CountLeftOut(ctx context.Context) int {
	if r.Filter.Namespace == "" || r.Filter.Object != "" {
		return 0
	}
	count := 0
	for _, at := range slices.Concat(r.Records, r.skipped) {
		rec, err := r.ReaderAt(at.Home).Read(ctx, at)
		if err != nil {
			r.Loader.Note("not counted: the objects of manifest %s, whose record can't be read", at)
			continue
		}
		rec = r.withoutOthers(rec)
		count += len(rec.Entries) - len(r.Filter.Of(ctx, r.Client, rec).Entries)
	}
	return count
}
