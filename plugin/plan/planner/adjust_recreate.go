package planner

import (
	"cmp"
	"context"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
)

// recreateBlocked replaces a blocked object if the user allows that.
func recreateBlocked(ctx context.Context, t *target) error {
	if t.Op != plan.OpBlocked {
		return nil
	}
	if !mayReplace(t.Object, t.planner.Policy) {
		if !plan.HoldsData(t.Ref.GroupKind()) {
			t.Remedy = plan.Recreate
		}
		return nil
	}
	refusal := tryReplace(ctx, t)
	if refusal != "" {
		t.Reason += "; not replaced, because the server also refuses the new object: " + refusal
	}
	return nil
}

// tryReplace plans a replacement. A replacement deletes first, so the server must accept the new
// object. Otherwise tryReplace changes nothing and returns the server's reason.
func tryReplace(ctx context.Context, t *target) (refusal string) {
	asNew := t.comparison.sendAsNew
	if asNew != nil {
		t.Send = asNew // admission would rewrite its own values again
	}
	if _, err := dryRunAsNew(ctx, t); err != nil {
		return cmp.Or(describeRefusal(t, err), "no reason")
	}
	t.SetOp(plan.OpReplace, t.Reason)
	t.Diff.After = t.comparison.desired
	t.Status = t.comparison.status
	return ""
}

func mayReplace(o *plan.Object, p Policy) bool {
	if o.Desired.Annotation(plan.RecreateAnnotation) == "true" {
		return true
	}
	if o.Strategy.Authoritative || o.Strategy.Update == rules.UpdateReplace || o.Strategy.Update == rules.AlwaysReplace {
		return true
	}
	gk := o.Ref.GroupKind()
	return (p.Recreate && !plan.HoldsData(gk)) || (p.RecreateRuns && runsOnce(gk))
}

// runsOnce reports whether objects of a kind run to completion. Such an object must be replaced to
// run its new version.
func runsOnce(gk schema.GroupKind) bool {
	return gk == kinds.Job || gk == kinds.Pod
}
