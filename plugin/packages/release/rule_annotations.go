package release

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
)

// nelmAnnotations is the rule that recreates or skips objects as their annotations ask, and sets the propagation of deletions.
type nelmAnnotations struct {
	id identity
	// desired has the annotations of the objects of one stage.
	desired map[object.Ref]nelm.Rules
}

func (a nelmAnnotations) decide(_ context.Context, d *planner.Draft) (decided planner.Decision, _ error) {
	for _, o := range d.Plan.Objects {
		r, isDesired := a.desired[o.Ref]
		isRecreated := o.Live != nil && r.Deletes(nelm.BeforeCreation) && o.Op != plan.OpError && a.id.explainForeign(o, r) == ""
		switch {
		case !isDesired:
			decided = append(decided, choosePropagation(o)...)
		case o.Op == plan.OpCreate && r.Has(nelm.SkipCreate):
			decided = append(decided, planner.TakeOut(o))
		case (isRecreated || o.Op == plan.OpReplace) && r.Has(nelm.SkipRecreate):
			decided = append(decided, planner.SetOp(o, plan.OpNone, ""))
		case isRecreated:
			decided = append(decided, planner.Recreate(o))
		}
	}
	return decided, nil
}

// choosePropagation goes by the annotations of the live object.
func choosePropagation(o *plan.Object) planner.Decision {
	r, err := nelm.Read(object.Object{Body: o.Live})
	if err != nil {
		return nil
	}
	strategy := o.Strategy
	strategy.Propagation = r.Propagation
	return planner.Decision{planner.SetStrategy(o, strategy)}
}
