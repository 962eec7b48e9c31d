package release

import (
	"context"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// retainScaledClaims keeps an unattended update from deleting data. A StatefulSet with "whenScaled: Delete" loses
// claims when it is scaled down, so that field becomes Retain. Later upgrades repeat this while the claims exist.
//
// The function edits parts and u.Objects, and adds to u.keptClaims. If it returns true, the caller must plan again.
func (u *upgrade) retainScaledClaims(ctx context.Context, st *stage, parts []part) (hasChanged bool) {
	for _, o := range st.plan.Objects {
		if !kinds.DeletesClaims(o.Desired.Body, "whenScaled") {
			continue
		}
		claims := sets.New(u.listFormerlyKept(ctx, o.Desired.Body)...)
		if u.IsUnattended && o.Op == plan.OpUpdate {
			claims.Insert(listLostData(o)...)
		}
		if len(claims) == 0 {
			continue
		}
		hasChanged = true
		u.keptClaims = append(u.keptClaims, sets.List(claims)...)
		i := slices.IndexFunc(parts, func(p part) bool { return p.object.Ref() == o.Ref })
		parts[i].object = withRetainedClaims(parts[i].object)
		// The release records the same value, which would otherwise be drift. The slice belongs to the caller.
		u.Objects = slices.Clone(u.Objects)
		for i, recorded := range u.Objects {
			if recorded.Name() == o.Ref.Name && recorded.Ref().GroupKind() == o.Ref.GroupKind() {
				u.Objects[i] = withRetainedClaims(recorded)
			}
		}
	}
	return hasChanged
}

// listFormerlyKept returns the claims of a StatefulSet that the last revision kept, and that none of its Pods gets.
func (u *upgrade) listFormerlyKept(ctx context.Context, statefulSet map[string]any) []string {
	if u.last() == nil {
		return nil
	}
	return slice.Filter(u.last().rendering.KeptClaims, func(claim string) bool {
		prefix := kinds.TrimOrdinal(claim)
		isUsed := slices.ContainsFunc(kinds.ListOrdinals(statefulSet), func(ordinal int) bool {
			return claim == prefix+strconv.Itoa(ordinal)
		})
		return !isUsed && slices.Contains(kinds.ListClaimPrefixes(statefulSet), prefix) && !u.isDeleted(ctx, claim)
	})
}

func withRetainedClaims(statefulSet object.Object) object.Object {
	statefulSet = statefulSet.DeepCopy()
	policy, isSet := object.Field(statefulSet.Body, "spec", "persistentVolumeClaimRetentionPolicy").(map[string]any)
	if isSet {
		policy["whenScaled"] = "Retain"
	}
	return statefulSet
}
