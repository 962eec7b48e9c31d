package rollback

import (
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
)

// RefuseBrokenPods refuses the workloads that would start Pods which need a missing Secret or key.
// read returns a live Secret.
func (r *Restoration) RefuseBrokenPods(p *plan.Plan, read func(object.Ref) Live) {
	restored, isOwn, known := map[object.Ref]bool{}, map[object.Ref]bool{}, map[object.Ref]neededSecret{}
	for _, e := range r.target.Entries {
		isOwn[e.Key.Ref()] = true
	}
	named := findNamedSecrets(p)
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
				known[ref] = neededSecret{read(ref), isOwn[ref], named[ref]}
			}
			if reason := checkSecret(p, o.Ref, use, known[ref]); reason != "" {
				o.SetOp(plan.OpRefuse, reason)
				r.Refused[o.Ref] = reason
				break
			}
		}
	}
}

type neededSecret struct {
	Live
	// isOwn is set if the revision has the Secret.
	isOwn, mayBeGenerated bool
}

// startsPods reports whether writing an object may start Pods.
func startsPods(o *plan.Object) bool {
	changesSpec := o.Op == plan.OpUpdate && slices.ContainsFunc(o.Differences, func(d plan.Difference) bool { return d.Under("spec") })
	return kinds.IsWorkload(o.Ref) && (changesSpec || o.Op == plan.OpCreate || o.Op == plan.OpReplace)
}

// checkSecret returns why the Pods of a workload can't start with a live Secret, or "".
func checkSecret(p *plan.Plan, user object.Ref, use kinds.Reference, live neededSecret) string {
	ref := object.Ref{Kind: use.Kind, Namespace: user.Namespace, Name: use.Name}
	switch {
	case live.Err != nil:
		p.Notes = appendOnce(p.Notes, fmt.Sprintf("not checked: whether %s, which %s needs, exists", ref, user))
	case live.Body != nil:
		for _, key := range use.Keys {
			if object.Field(live.Body, "data", key) == nil {
				return fmt.Sprintf("its Pods need the key %s, which %s no longer has: add the key first", key, ref)
			}
		}
	case use.Use == kinds.AsPullSecret && !live.isOwn: // Pods often name one that they don't need
	case !live.isOwn && live.mayBeGenerated:
		p.Warnings = appendOnce(p.Warnings, fmt.Sprintf("%s needs %s, which is missing until a controller creates it", user, ref))
	default:
		return fmt.Sprintf("its Pods need %s, which is missing: create it first", ref)
	}
	return ""
}

// findNamedSecrets returns the Secrets that a written custom resource may name, as a Certificate or an
// ExternalSecret does.
func findNamedSecrets(p *plan.Plan) map[object.Ref]bool {
	named := map[object.Ref]bool{}
	for _, o := range p.Objects {
		if o.Op.Writes() && !kinds.IsBuiltIn(o.Ref.Group) {
			object.HasScalar(o.Desired.Body, func(value any) bool {
				name, _ := value.(string)
				named[object.Ref{Kind: "Secret", Namespace: o.Ref.Namespace, Name: name}] = true
				return false
			})
		}
	}
	return named
}
