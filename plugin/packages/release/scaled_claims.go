package release

import (
	"context"
	"slices"
	"strconv"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// retainScaledClaims keeps an upgrade from deleting data. A StatefulSet with "whenScaled: Delete" loses
// claims when it is scaled down, so that field becomes Retain. Later upgrades repeat this while the claims exist.
//
// The function edits parts and u.Objects, and adds to u.keeper. If it returns true, the caller must plan again.
func (u *upgrade) retainScaledClaims(ctx context.Context, st *stage, parts []part) (hasChanged bool, _ error) {
	for _, o := range st.plan.Objects {
		var names []string
		for _, claim := range o.ListScaledClaims() {
			names = append(names, claim.Name)
		}
		claims, err := u.keeper.selectKept(ctx, names)
		if err != nil {
			return false, err
		}
		claims = append(claims, u.listFormerlyKept(ctx, o.Desired.Body)...)
		if len(claims) == 0 {
			continue
		}
		hasChanged = true
		u.keeper.kept.Insert(claims...)
		u.keeper.dropped.Insert(claims...)
		u.rewrite(parts, o.Ref, kinds.WithRetainedClaims)
	}
	return hasChanged, nil
}

// listFormerlyKept returns the claims of a StatefulSet that the last revision kept, and that none of its Pods gets.
func (u *upgrade) listFormerlyKept(ctx context.Context, statefulSet map[string]any) []string {
	if u.last() == nil || !kinds.DeletesClaims(statefulSet, "whenScaled") {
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
