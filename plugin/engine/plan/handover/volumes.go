package handover

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

func newClaimRef(workload object.Ref, use kinds.ClaimUse) object.Ref {
	return object.Ref{Kind: kinds.PersistentVolumeClaim.Kind, Namespace: workload.Namespace, Name: use.Name}
}

// volumeUser is a live workload, or one of its Pods.
type volumeUser struct {
	ref  object.Ref
	body map[string]any
	// runsAlone is set if it can't share any volume with another writer.
	runsAlone bool
}

// describeSharedVolume names a volume that two workloads must not use at the same time, or returns "".
func (s *search) describeSharedVolume(ctx context.Context, old volumeUser, o *plan.Object) (string, error) {
	before := kinds.PodSpec(old.ref, old.body)
	after := kinds.PodSpec(o.Ref, o.PredictResult())
	held := kinds.ListWrittenDirectories(before)
	for _, directory := range kinds.ListWrittenDirectories(after) {
		if old.runsAlone && slices.Contains(held, directory) {
			return o.Scrub("both write to " + directory), nil
		}
	}
	return s.describeSharedClaim(ctx, old, o)
}

// describeSharedClaim names a claim that two workloads must not use at the same time, or returns "". If it can't read a
// claim that both write to, it names that claim besides the error.
func (s *search) describeSharedClaim(ctx context.Context, old volumeUser, o *plan.Object) (_ string, readErr error) {
	held := map[object.Ref]kinds.ClaimUse{}
	for _, use := range kinds.ListClaimUses(old.ref, old.body) {
		use.Writes = use.Writes || held[newClaimRef(old.ref, use)].Writes
		held[newClaimRef(old.ref, use)] = use
	}
	for _, use := range kinds.ListClaimUses(o.Ref, o.PredictResult()) {
		former, isShared := held[newClaimRef(o.Ref, use)]
		if !isShared {
			continue
		}
		if old.runsAlone && use.Writes && former.Writes {
			return "both write to PVC " + use.Name, nil
		}
		claim, err := s.findClaim(ctx, newClaimRef(o.Ref, use), former)
		mode := kinds.FindExclusiveMode(claim)
		switch {
		case err != nil && use.Writes && former.Writes:
			return "both write to PVC " + use.Name, err
		case err != nil:
			readErr = err
		case mode != "" && use.Writes && former.Writes:
			return "both write to PVC " + use.Name, nil
		case mode == kinds.ReadWriteOncePod:
			return "only one Pod may use PVC " + use.Name, nil
		}
	}
	return "", readErr
}

// findClaim returns a claim, or the template that it was made from.
func (s *search) findClaim(ctx context.Context, ref object.Ref, use kinds.ClaimUse) (map[string]any, error) {
	if use.Template != nil {
		return use.Template, nil
	}
	return s.findResult(ctx, ref)
}
