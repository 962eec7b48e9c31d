package planner

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// respectEnvironments guards an object that another environment of the manifest lists. They share it if
// both have applied the same content once. Then either may change it, but a preview never changes the object
// of an environment that lasts.
func respectEnvironments(ctx context.Context, t *target) error {
	isLasting := func(at state.Address) bool { return t.planner.IsPreview == nil || !t.planner.IsPreview(at.Environment) }
	matters := func(at state.Address) bool { return isLasting(at) || !isLasting(t.record.Address()) }
	if t.record == nil || (!slices.ContainsFunc(t.record.Siblings, matters) && !t.isOtherEnvironment(t.claim)) || t.planner.Claims == nil || !t.Op.Writes() || t.Op == plan.OpAdopt {
		return nil
	}
	claims, err := t.planner.Claims(ctx, t.Ref)
	if apierrors.IsForbidden(err) {
		t.unchecked = "not checked: whether other environments list the changed objects. That needs list for ConfigMaps in namespace " + t.record.Home.String()
		return nil
	}
	for _, claim := range claims {
		other := "environment " + claim.Environment
		if claim.Environment == "" {
			other = "the record without an environment"
		}
		switch {
		case !t.isOtherEnvironment(claim) || claim.ContentHash == "" || claim.ContentHash == t.ContentHash:
		case isLasting(claim.Address) && !isLasting(t.record.Address()):
			t.SetOp(plan.OpRefuse, other+" has the object with different content: give it another name in previews, or leave it out")
		case t.entry.ContentHash != "" || claim.IsUnclear || hasContent(claims, t.ContentHash):
			t.warn("it is shared with " + other + ", which gets this change too")
		case t.planner.Policy.ForceConflicts:
			t.TakenFrom = append(t.TakenFrom, claim.Address)
			t.warn("it is taken over from " + other)
		default:
			t.RefuseUnless(plan.ForceConflicts, other+" has the object with different content: give it another name in each environment or installation, or take it over with --force-conflicts")
		}
	}
	return err
}

// isOtherEnvironment reports whether a claim is that of the same manifest in another environment.
func (t *target) isOtherEnvironment(claim Claim) bool {
	return t.record != nil && claim.Manifest == t.record.Manifest && !claim.IsInRun
}

func hasContent(claims []Claim, hash string) bool {
	return hash != "" && slices.ContainsFunc(claims, func(c Claim) bool { return c.ContentHash == hash })
}
