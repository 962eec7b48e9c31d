package effects

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// FindInWhole is Find for a run that writes all its objects or none. It leaves out the effects that only half of the
// run would have. For example, a Service that follows a refused Deployment loses no Pods.
func (f Finder) FindInWhole(ctx context.Context, p *plan.Plan) []plan.Finding {
	found := f.Find(ctx, p)
	isUnwritten := func(o *plan.Object) bool {
		return isRefusedWrite(o) || (o.Op == plan.OpError && !o.IsRemovedFromFiles())
	}
	isWarning := func(e plan.Finding) bool { return e.Severity == plan.SeverityWarning }
	if !slices.ContainsFunc(found, isWarning) || !slices.ContainsFunc(p.Objects, isUnwritten) {
		return found
	}
	intended := sets.New(plan.Findings(f.Find(ctx, withoutRefusals(p, isUnwritten, plan.OpUpdate))).Messages()...)
	return slice.Filter(found, func(e plan.Finding) bool { return !isWarning(e) || intended.Has(e.Message) })
}

// withoutRefusals returns a plan in which some objects get the content of their files. op is the operation for those
// that exist.
func withoutRefusals(p *plan.Plan, isRefused func(*plan.Object) bool, op plan.Op) *plan.Plan {
	intended := *p
	intended.Objects = slice.Map(p.Objects, func(o *plan.Object) *plan.Object {
		if !isRefused(o) {
			return o
		}
		written := plan.Object{Ref: o.Ref, Op: op, Live: o.Live, Desired: o.Desired, Differences: o.Differences}
		written.Request.Send = o.Desired.Body
		written.Diff.FullAfter = o.Desired.Body
		if o.Live == nil {
			written.SetOp(plan.OpCreate, "")
		}
		return &written
	})
	return &intended
}
