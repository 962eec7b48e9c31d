package release

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// warnAboutRecreate names the written Deployments that only have the strategy Recreate with this controller.
func (u *upgrade) warnAboutRecreate(st *stage) {
	for _, o := range st.plan.Objects {
		if o.Request.AddsRecreate && o.Op.Writes() {
			u.keeper.warnings = append(u.keeper.warnings, o.Ref.Brief()+
				" gets the strategy Recreate, so that only one Pod writes to its PVC. Deckhouse would start a second one: set that strategy in the template")
		}
	}
}

// rewrite changes one of the parts. The release records the same change, which would otherwise be drift.
func (u *upgrade) rewrite(parts []part, ref object.Ref, change func(object.Object) object.Object) {
	i := slices.IndexFunc(parts, func(p part) bool { return p.object.Ref() == ref })
	parts[i].object = change(parts[i].object)
	u.Objects = slices.Clone(u.Objects) // the slice belongs to the caller
	for i, recorded := range u.Objects {
		if recorded.Name() == ref.Name && recorded.Ref().GroupKind() == ref.GroupKind() {
			u.Objects[i] = change(recorded)
		}
	}
}
