package rollback

import (
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// RefuseBrokenPods refuses the workloads that would start Pods which need a missing Secret or key.
// read returns a live Secret.
func (r *Restoration) RefuseBrokenPods(p *plan.Plan, read func(object.Ref) Live) {
	restored, known := map[object.Ref]bool{}, map[object.Ref]Live{}
	for _, o := range p.Objects {
		restored[o.Ref] = !o.Leaves() && (o.Op == plan.OpNone && o.Live != nil || o.Op.Writes() || o.Op == plan.OpExists)
	}
	for _, o := range p.Objects {
		if !startsPods(o) {
			continue
		}
		for _, use := range kinds.References(kinds.PodSpec(o.Ref, o.Desired.Body)) {
			ref := object.Ref{Kind: use.Kind, Namespace: o.Ref.Namespace, Name: use.Name}
			if !isSecret(ref) || use.Optional || restored[ref] {
				continue
			}
			if _, ok := known[ref]; !ok {
				known[ref] = read(ref)
			}
			if reason := r.checkSecret(p, o.Ref, use, known[ref]); reason != "" {
				o.SetOp(plan.OpRefuse, reason)
				r.Refused[o.Ref] = reason
				break
			}
		}
	}
}

// startsPods reports whether writing an object may start Pods.
func startsPods(o *plan.Object) bool {
	changesSpec := o.Op == plan.OpUpdate && slices.ContainsFunc(o.Differences, func(d plan.Difference) bool { return d.Under("spec") })
	return kinds.IsWorkload(o.Ref) && (changesSpec || o.Op == plan.OpCreate || o.Op == plan.OpReplace)
}

// checkSecret returns why the Pods of a workload can't start with a live Secret, or "".
func (r *Restoration) checkSecret(p *plan.Plan, user object.Ref, use kinds.Reference, live Live) string {
	ref := object.Ref{Kind: use.Kind, Namespace: user.Namespace, Name: use.Name}
	isOwn := slices.ContainsFunc(r.target.Entries, func(e state.Entry) bool { return e.Key.Ref() == ref })
	switch {
	case live.Err != nil:
		p.Notes = appendOnce(p.Notes, fmt.Sprintf("not checked: whether %s, which %s needs, exists", ref, user))
	case live.Body != nil:
		for _, key := range use.Keys {
			if object.Field(live.Body, "data", key) == nil {
				return fmt.Sprintf("its Pods need the key %s, which %s no longer has: add the key first", key, ref)
			}
		}
	case use.Use == kinds.AsPullSecret && !isOwn: // Pods often name one that they don't need
	case !isOwn && mayBeGenerated(p, ref):
		p.Warnings = appendOnce(p.Warnings, fmt.Sprintf("%s needs %s, which is missing until a controller creates it", user, ref))
	default:
		return fmt.Sprintf("its Pods need %s, which is missing: create it first", ref)
	}
	return ""
}

// mayBeGenerated reports whether the plan writes a custom resource that names a Secret, as a
// Certificate or an ExternalSecret does.
func mayBeGenerated(p *plan.Plan, secret object.Ref) bool {
	return slices.ContainsFunc(p.Objects, func(o *plan.Object) bool {
		return o.Op.Writes() && !kinds.IsBuiltIn(o.Ref.Group) && o.Ref.Namespace == secret.Namespace &&
			containsValue(o.Desired.Body, func(value any) bool { return value == secret.Name })
	})
}
