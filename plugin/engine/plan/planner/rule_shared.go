package planner

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// respectEnvironments guards an object that another environment of the manifest lists. They share it if
// both have applied the same content once. Then either may change it, but a preview never changes the object
// of an environment that lasts.
func respectEnvironments(ctx context.Context, s *subject) (d objectDecision, _ error) {
	isLasting := func(at state.Address) bool { return s.planner.IsPreview == nil || !s.planner.IsPreview(at.Qualifier) }
	matters := func(at state.Address) bool { return isLasting(at) || !isLasting(s.record.Address()) }
	if s.record == nil {
		return nil, nil
	}
	mayBeShared := slices.ContainsFunc(s.record.Siblings, matters) || s.isOtherEnvironment(s.claim)
	if !mayBeShared || s.planner.Claims == nil || !s.Op.Writes() || s.Op == plan.OpAdopt {
		return nil, nil
	}
	claims, err := s.planner.Claims(ctx, s.Ref)
	if apierrors.IsForbidden(err) {
		text := "whether other environments list the changed objects. That needs list for ConfigMaps in namespace " + s.record.RecordNamespace.String()
		return objectDecision{remark(newSkippedCheck(text))}, nil
	}
	for _, claim := range claims {
		other := "environment " + claim.Qualifier
		if claim.Qualifier == "" {
			other = "the record without an environment"
		}
		switch {
		case !s.isOtherEnvironment(claim) || claim.ContentHash == "" || claim.ContentHash == s.ContentHash:
		case isLasting(claim.Address) && !isLasting(s.record.Address()):
			d = append(d, setOp(plan.OpRefuse, other+" has the object with different content: give it another name in previews, or leave it out"))
		case s.entry.ContentHash != "" || claim.IsUnclear || hasContent(claims, s.ContentHash):
			d = append(d, remark(s.newCaution(plan.TypeOwnership, "it is shared with "+other+", which gets this change too")))
		case s.planner.Policy.ForceConflicts:
			d = append(d, takeFrom(claim.Address))
			d = append(d, remark(s.newCaution(plan.TypeOwnership, "it is taken over from "+other)))
		default:
			d = append(d, refuseUnless(plan.ForceConflicts, other+" has the object with different content: give it another name in each environment or installation, or take it over with --force-conflicts"))
		}
	}
	return d, err
}

// isOtherEnvironment reports whether a claim is that of the same manifest in another environment.
func (s *subject) isOtherEnvironment(claim Claim) bool {
	return s.record != nil && claim.Manifest == s.record.Manifest && !claim.IsInRun
}

func hasContent(claims []Claim, hash string) bool {
	return hash != "" && slices.ContainsFunc(claims, func(c Claim) bool { return c.ContentHash == hash })
}
