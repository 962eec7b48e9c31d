package plan

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// strategyWords returns the name of the strategy that chose an operation, for tables.
func strategyWords(s rules.Strategy, op Op) string {
	switch {
	case op == OpCreate && s.Create == rules.CreateOrUpdate:
		return "fallback on update"
	case op == OpCreate && s.Create == rules.CreateOrUpdateOrNothing:
		return "fallback on update or noop"
	case op == OpUpdate && s.Update == rules.UpdateReplace:
		return "fallback on replace"
	case op == OpReplace && s.Update == rules.UpdateReplace:
		return "fallback on replace"
	case op == OpReplace:
		return "always replace"
	case op == OpSkip:
		return "skip"
	default:
		return ""
	}
}

// decideLeftAlone plans an object that this tool never writes. If the object must exist and is
// missing, the run waits for it.
func (o *Object) decideLeftAlone(live *unstructured.Unstructured) {
	switch {
	case live != nil:
		setLive(o, live)
	case !o.Strategy.Noop:
		o.Op, o.Reason = OpExists, "it doesn't exist yet: another user or a controller must create it (kapp.k14s.io/exists)"
	}
}

// byStrategy adjusts the operation of a changed object to its update strategy. blocked has already
// handled updates that the server refuses.
func (p Planner) byStrategy(ctx context.Context, o *Object, ready prepared) {
	switch {
	case o.Strategy.Update == rules.UpdateSkip && (o.Op.Writes() && o.Op != OpAdopt || o.Op == OpRefuse || o.Op == OpBlocked):
		o.Op, o.Patch, o.Status = OpSkip, nil, nil
		o.Notes = append(o.Notes, "it is never updated: kapp.k14s.io/update-strategy is skip")
	case o.Strategy.Update == rules.AlwaysReplace && o.Op == OpUpdate:
		p.replaceAlways(ctx, o, ready)
	}
}

// replaceAlways plans a replacement. If the server would refuse the new object, the old object is
// kept.
func (p Planner) replaceAlways(ctx context.Context, o *Object, ready prepared) {
	if refused := p.dryRunAsNew(ctx, o); refused != nil {
		o.Op, o.Patch, o.Status = OpBlocked, nil, nil
		o.Reason = "not replaced, because the server refuses the new object: " + o.reason(refused, causesOf(refused))
		return
	}
	o.Op, o.Patch, o.Status = OpReplace, nil, ready.status
	if o.evidence != nil {
		o.after = o.evidence.desired
	}
}

// forget stops tracking objects that now have the annotation kapp.k14s.io/exists. It doesn't change
// the objects.
func forget(out *Plan, list []*candidate, gone map[string][]state.Key) {
	for _, w := range list {
		if w.recorded && w.out.Strategy.Exists && w.out.Err == nil {
			gone[w.out.Manifest] = append(gone[w.out.Manifest], w.entry.Key)
			out.Warnings = append(out.Warnings, fmt.Sprintf("%s has another owner according to its annotation %s: it is dropped from the record", w.out.Ref, rules.KappExists))
		}
	}
}
