package run

import (
	"errors"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// refuseReserved refuses objects that would overwrite a record of this tool. Without its record, a
// manifest no longer knows its objects.
func refuseReserved(home state.Home, results []build.Result) error {
	var found []error
	for _, r := range results {
		for _, o := range r.Objects {
			if isReserved(home, o.Ref()) {
				found = append(found, fmt.Errorf("%s: the name of %s is reserved for this tool's records: choose another name or namespace",
					o.Origin, o.Ref()))
			}
		}
	}
	return errors.Join(found...)
}

func isReserved(home state.Home, ref object.Ref) bool {
	return state.IsSecretHistory(ref) ||
		((ref.Namespace == state.Namespace || ref.Namespace == home.String()) && state.IsReserved(ref))
}

// duplicateObjects returns the refused objects with the reason. An earlier manifest has the same object
// with different content.
func duplicateObjects(r build.Result) map[object.Ref]string {
	out := map[object.Ref]string{}
	for _, o := range r.Objects {
		first, ok := r.Claimed[o.Ref()]
		if !ok {
			continue
		}
		as := ""
		theirs := first.Object.GVK().GroupVersion()
		ours := o.GVK().GroupVersion()
		if theirs != ours {
			as = fmt.Sprintf(" as %s instead of %s,", theirs, ours)
		}
		out[o.Ref()] = fmt.Sprintf("manifest %s is earlier in the file and has this object%s with different content (%s, here %s): remove it from one of the two",
			first.Manifest, as, first.Object.Origin, o.Origin)
	}
	return out
}
