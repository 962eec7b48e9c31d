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

// recreateBlocked replaces a blocked object if the user allows that.
func recreateBlocked(ctx context.Context, s *subject) error {
	if s.Op != plan.OpBlocked {
		return nil
	}
	if !mayReplace(s.Object, s.planner.Policy) {
		switch {
		case s.comparison.isBlockedByAdded:
			s.Remedy = plan.RemoveAdded
		case !plan.HoldsData(s.Ref.GroupKind()):
			s.Remedy = plan.Recreate
		}
		return nil
	}
	if reason := explainKeptData(s.Object, s.planner.Policy); reason != "" {
		s.Reason += "; not replaced, because " + reason
		return nil
	}
	refusal := tryReplace(ctx, s)
	if refusal != "" {
		s.Reason += "; not replaced, because the server also refuses the new object: " + refusal
	}
	return nil
}

// tryReplace plans a replacement. A replacement deletes first, so the server must accept the new
// object. Otherwise tryReplace changes nothing and returns the server's reason. A timeout fails the object.
func tryReplace(ctx context.Context, s *subject) (refusal string) {
	asNew := s.comparison.sendAsNew
	if asNew != nil {
		s.Request.Send = asNew // admission would rewrite its own values again
	}
	_, err := dryRunAsNew(ctx, s)
	if err != nil && apierror.IsTimeout(err) {
		s.failAfterTimeout(err)
		return ""
	}
	if err != nil {
		return cmp.Or(describeRefusal(s, err), "no reason")
	}
	s.SetOp(plan.OpReplace, s.Reason)
	s.Diff.After = s.comparison.desired
	s.Request.Status = s.comparison.status
	return ""
}

func mayReplace(o *plan.Object, p Policy) bool {
	if o.Desired.Annotation(plan.RecreateAnnotation) == "true" || p.Replaceable.Has(o.Ref) {
		return true
	}
	if o.Strategy.Authoritative || o.Strategy.Update == rules.UpdateReplace || o.Strategy.Update == rules.AlwaysReplace {
		return true
	}
	gk := o.Ref.GroupKind()
	return (p.Recreate && !plan.HoldsData(gk)) || (p.RecreateRuns && plan.RunsOnce(gk))
}

// explainKeptData returns why no annotation may replace an object that holds data, or "".
func explainKeptData(o *plan.Object, p Policy) string {
	hasKeepMark := prune.HasKeepMark(o.Live) || prune.HasKeepMark(o.Desired.Body)
	switch {
	case prune.IsProtected(o.Ref) && hasKeepMark:
		return "it has a keep mark. To replace it, first remove that mark from the files and from the live object"
	case o.Ref.GroupKind() == kinds.PersistentVolumeClaim && p.Restores && !p.PruneProtected:
		return "a rollback needs --prune-protected to delete a PVC"
	}
	return ""
}
