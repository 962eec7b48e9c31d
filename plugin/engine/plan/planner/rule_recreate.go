package planner

import (
	"cmp"
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// replacement has the rules that delete an object, and create it again.
type replacement struct {
	// guardsClaims lets only --prune-protected replace a PVC.
	guardsClaims bool
}

// recreateBlocked replaces a blocked object if the user allows that.
func (r replacement) recreateBlocked(ctx context.Context, s *subject) (objectDecision, error) {
	if s.Op != plan.OpBlocked {
		return nil, nil
	}
	if !s.isReplaceable && !mayReplace(s.Object, s.planner.Policy) {
		switch {
		case s.comparison.isBlockedByAdded:
			return objectDecision{suggest(plan.RemoveAdded)}, nil
		case !plan.HoldsData(s.Ref.GroupKind()):
			return objectDecision{suggest(plan.Recreate)}, nil
		}
		return nil, nil
	}
	if reason := r.explainKeptData(s.Object, s.planner.Policy); reason != "" {
		return objectDecision{extendReason("; not replaced, because " + reason)}, nil
	}
	d, refusal := tryReplace(ctx, s)
	if refusal != "" {
		return objectDecision{extendReason("; not replaced, because the server also refuses the new object: " + refusal)}, nil
	}
	return d, nil
}

// tryReplace decides on a replacement. A replacement deletes first, so the server must accept the new
// object. Otherwise tryReplace returns the server's reason. A timeout fails the object.
func tryReplace(ctx context.Context, s *subject) (_ objectDecision, refusal string) {
	_, err := dryRunAsNew(ctx, s, s.findBodyAsNew())
	if err != nil && apierror.IsTimeout(err) {
		return objectDecision{failAfter(err)}, ""
	}
	if err != nil {
		return nil, cmp.Or(describeRefusal(s, err), "no reason")
	}
	return objectDecision{recreate}, ""
}

// findBodyAsNew returns the body of a replacement. It lacks the values of admission, which would be rewritten again.
func (s *subject) findBodyAsNew() map[string]any {
	if s.comparison.sendAsNew != nil {
		return s.comparison.sendAsNew
	}
	return s.Request.Send
}

func mayReplace(o *plan.Object, p Policy) bool {
	if o.Desired.Annotation(plan.RecreateAnnotation) == "true" {
		return true
	}
	if o.Strategy.Authoritative || o.Strategy.Update == rules.UpdateReplace || o.Strategy.Update == rules.AlwaysReplace {
		return true
	}
	gk := o.Ref.GroupKind()
	return (p.Recreate && !plan.HoldsData(gk)) || (p.RecreateRuns && plan.RunsOnce(gk))
}

// explainKeptData returns why no annotation may replace an object that holds data, or "".
func (r replacement) explainKeptData(o *plan.Object, p Policy) string {
	hasKeepMark := prune.HasKeepMark(o.Live) || prune.HasKeepMark(o.Desired.Body)
	switch {
	case prune.IsProtected(o.Ref) && hasKeepMark:
		return "it has a keep mark. To replace it, first remove that mark from the files and from the live object"
	case o.Ref.GroupKind() == kinds.PersistentVolumeClaim && r.guardsClaims && !p.PruneProtected:
		return "a rollback needs --prune-protected to delete a PVC"
	}
	return ""
}
