package release

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// stopWritersFirst gives the strategy Recreate to each Deployment whose rolling update would start a second writer on its
// claim, since a controller can't stop on the warning. It works like retainScaledClaims.
func (u *upgrade) stopWritersFirst(ctx context.Context, st *stage, parts []part) (hasChanged bool, readErr error) {
	read := func(ref object.Ref) map[string]any {
		claim, err := u.Cluster.Get(ctx, newCoreMapping(claimKind), ref.Namespace, ref.Name)
		if err == nil {
			return claim.Object
		}
		if !apierrors.IsNotFound(err) && cluster.IsFailedRead(err) {
			readErr = fmt.Errorf("check whether two Pods may write to a PVC: %w", err)
		}
		return nil
	}
	for _, o := range st.plan.Objects {
		claim := o.FindContestedClaim(read)
		if claim == "" {
			continue
		}
		hasChanged = true
		u.rewrite(parts, o.Ref, func(o object.Object) object.Object {
			o.Body = plan.WithRecreate(o.Body)
			return o
		})
		u.keeper.warnings = append(u.keeper.warnings, fmt.Sprintf(
			"%s gets the strategy Recreate, so that only one Pod writes to PVC %s. Deckhouse would start a second one: set that strategy in the template",
			o.Ref.Brief(), claim))
	}
	return hasChanged, readErr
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
