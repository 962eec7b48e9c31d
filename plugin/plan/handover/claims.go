package handover

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

func newClaimRef(workload object.Ref, use kinds.ClaimUse) object.Ref {
	return object.Ref{Kind: kinds.PersistentVolumeClaim.Kind, Namespace: workload.Namespace, Name: use.Name}
}

// describeSharedClaim names a claim that two workloads must not use at the same time, or returns "".
func (s *search) describeSharedClaim(ctx context.Context, old *Departing, o *plan.Object) (string, error) {
	held := map[object.Ref]kinds.ClaimUse{}
	for _, use := range kinds.ListClaimUses(old.Ref, old.Live) {
		use.Writes = use.Writes || held[newClaimRef(old.Ref, use)].Writes
		held[newClaimRef(old.Ref, use)] = use
	}
	for _, use := range kinds.ListClaimUses(o.Ref, o.PredictResult()) {
		former, isShared := held[newClaimRef(o.Ref, use)]
		if !isShared {
			continue
		}
		claim, err := s.findClaim(ctx, newClaimRef(o.Ref, use), former)
		mode := kinds.FindExclusiveMode(claim)
		switch {
		case err != nil:
			return "", err
		case mode != "" && use.Writes && former.Writes:
			return "both write to claim " + use.Name, nil
		case mode == kinds.ReadWriteOncePod:
			return "only one Pod may use claim " + use.Name, nil
		}
	}
	return "", nil
}

// findClaim returns a claim, or the template that it was made from.
func (s *search) findClaim(ctx context.Context, ref object.Ref, use kinds.ClaimUse) (map[string]any, error) {
	if use.Template != nil {
		return use.Template, nil
	}
	return s.findResult(ctx, ref)
}
