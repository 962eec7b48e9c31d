package rollback

import (
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// CheckNeededSecrets returns a check that refuses a workload whose Pods need a missing Secret or key of a
// revision. read returns a live Secret.
func (r *Restoration) CheckNeededSecrets(read func(context.Context, object.Ref) Live) planner.Check {
	var restored map[object.Ref]bool
	known := map[object.Ref]Live{}
	return func(ctx context.Context, d *planner.Draft, o *plan.Object) (_ string, findings plan.Findings, _ error) {
		if !startsPods(o) {
			return "", findings, nil
		}
		if restored == nil {
			restored = map[object.Ref]bool{}
			for _, other := range d.Plan.Objects {
				restored[other.Ref] = (other.Op == plan.OpNone && other.Live != nil) ||
					other.Op.Writes() ||
					other.Op == plan.OpExists
			}
		}
		for _, use := range links.Find(o.Ref, o.Desired.Body) {
			ref := use.Target
			if !isSecret(ref) || use.IsOptional || restored[ref] || !r.destination.covers(ref) {
				continue
			}
			if _, ok := known[ref]; !ok {
				known[ref] = read(ctx, ref)
			}
			lack := describeLack(ref, use, known[ref])
			switch {
			case cluster.IsFailedRead(known[ref].Err):
				return "", nil, fmt.Errorf("check the Secrets of %s: %w", o.Ref, known[ref].Err)
			case known[ref].Err != nil:
				findings.Add(plan.NotChecked(plan.TypeSecret, "not checked: whether %s, which %s needs, exists",
					ref, o.Ref).About(ref))
			case lack == "":
			case r.destination.WasRecorded(ref):
				r.Refused[o.Ref] = "its Pods need " + lack
				r.restorable[o.Ref] = r.restorable[ref]
				return r.Refused[o.Ref], findings, nil
			case use.Use != links.AsPullSecret: // Pods often name one that they don't need
				findings.Add(plan.Caution(plan.TypeSecret,
					"%s needs %s. No revision has that Secret, so a controller or a hook must create it",
					o.Ref, lack).About(o.Ref))
			}
		}
		return "", findings, nil
	}
}

// startsPods reports whether writing an object may start Pods.
func startsPods(o *plan.Object) bool {
	changesSpec := o.Op == plan.OpUpdate &&
		slices.ContainsFunc(o.Differences, func(d plan.Difference) bool { return d.Under("spec") })
	return kinds.IsWorkload(o.Ref) && (changesSpec || o.Op == plan.OpCreate || o.Op == plan.OpReplace)
}

// describeLack returns the Secret or the key that a Pod needs in vain, or "".
func describeLack(ref object.Ref, use links.Link, live Live) string {
	if live.Body == nil {
		return fmt.Sprintf("%s, which is missing", ref)
	}
	for _, key := range use.Keys {
		if object.Field(live.Body, "data", key) == nil {
			return fmt.Sprintf("the key %s, which %s no longer has", key, ref)
		}
	}
	return ""
}
