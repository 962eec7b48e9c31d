package run

import (
	"errors"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// refuseReserved refuses objects that would overwrite a record of this tool. Without its record, a
// manifest no longer knows its objects.
func refuseReserved(results []build.Result) error {
	var found []error
	for _, r := range results {
		for _, o := range r.Objects {
			if isReserved(o.Ref()) {
				found = append(found, fmt.Errorf("%s: the name of %s is reserved for this tool's records: choose another name or namespace", o.Origin, o.Ref()))
			}
		}
	}
	return errors.Join(found...)
}

// isReserved reports whether an object has the name of a part of a record.
func isReserved(ref object.Ref) bool {
	if ref.Namespace != state.Namespace {
		return false
	}
	switch (object.Ref{Group: ref.Group, Kind: ref.Kind}) {
	case object.Ref{Kind: "ConfigMap"}:
		return strings.HasPrefix(ref.Name, state.StateName(""))
	case object.Ref{Kind: "Secret"}:
		return strings.HasPrefix(ref.Name, state.BodiesName("")) || strings.HasPrefix(ref.Name, state.HistoryName("")) || ref.Name == state.HashKeyName
	case object.Ref{Group: "coordination.k8s.io", Kind: "Lease"}:
		return strings.HasPrefix(ref.Name, state.LockName(""))
	default:
		return false
	}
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
		if theirs, ours := first.Object.GVK().GroupVersion(), o.GVK().GroupVersion(); theirs != ours {
			as = fmt.Sprintf(" as %s instead of %s,", theirs, ours)
		}
		out[o.Ref()] = fmt.Sprintf("manifest %s is earlier in the file and has this object%s with different content (%s, here %s): remove it from one of the two",
			first.Manifest, as, first.Object.Origin, o.Origin)
	}
	return out
}
