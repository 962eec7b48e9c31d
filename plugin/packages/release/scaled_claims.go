package release

import (
	"context"
	"slices"
	"strconv"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// selectRetained is the Select of planner.ClaimRetention. Deckhouse would let a StatefulSet delete these claims. They stay
// retained in later revisions too, until they are deleted, or get a Pod again.
func (u *upgrade) selectRetained(ctx context.Context, o *plan.Object, lost []string) ([]string, error) {
	claims, err := u.keeper.selectKept(ctx, lost)
	if err != nil {
		return nil, err
	}
	return append(claims, u.listFormerlyKept(ctx, o.Desired.Body)...), nil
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
