package deletion

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

// keepUsed turns deletions into leftovers if a desired object, an object that stays or a running
// Pod refers to their object.
func keepUsed(ctx context.Context, c *check) {
	if !c.Policy.KeepUsed {
		return
	}
	users := findReferences(c.plan, c.Desired)
	ending := findCascading(c.plan)
	for _, o := range c.plan.Objects {
		if rollsAllPods(o) {
			ending[o.UID] = o
		}
	}
	pods := newAncestry(c.lists, c.plan, ending)
	c.plan.Objects = slices.DeleteFunc(c.plan.Objects, func(o *plan.Object) bool {
		if !mayBeUsed(c.plan, o) {
			return false
		}
		found := users[o.Ref]
		if len(found) == 0 {
			var err error
			if found, err = pods.findUsingPods(ctx, o.Ref); err != nil {
				c.noteUnchecked("whether Pods in namespace "+o.Ref.Namespace+" use the deleted objects", err)
			}
		}
		if len(found) > 0 {
			stays := plan.NewLeftover(o.Manifest, o.Key)
			stays.Reason, stays.InUse = describeUsers(found), true
			c.plan.Leftover = append(c.plan.Leftover, stays)
		}
		return len(found) > 0
	})
}

// mayBeUsed reports whether the run deletes an object of a kind that Pods refer to. If it deletes
// the Namespace too, no user remains.
func mayBeUsed(p *plan.Plan, o *plan.Object) bool {
	kinds := []string{"ConfigMap", "Secret", "ServiceAccount", claimKind.Kind}
	if o.Op != plan.OpDelete || o.Ref.Group != "" || !slices.Contains(kinds, o.Ref.Kind) {
		return false
	}
	home := object.Ref{Kind: namespaceKind.Kind, Name: o.Ref.Namespace}
	return !slices.ContainsFunc(p.Objects, func(other *plan.Object) bool { return other.Op == plan.OpDelete && other.Ref == home })
}

func describeUsers(users []object.Ref) string {
	return "it is still used by " + wording.List(users, maxNames)
}

// findReferences maps objects to the desired objects that refer to them, and to the live objects
// that the run doesn't write.
func findReferences(p *plan.Plan, desired []object.Object) map[object.Ref][]object.Ref {
	users := map[object.Ref][]object.Ref{}
	add := func(user object.Ref, body map[string]any) {
		for _, used := range listReferences(user, body) {
			if !slices.Contains(users[used], user) {
				users[used] = append(users[used], user)
			}
		}
	}
	for _, o := range desired {
		add(o.Ref(), o.Body)
	}
	for _, o := range p.Omitted {
		add(o.Ref, o.Live)
	}
	for _, o := range p.Objects {
		if o.Op == plan.OpSkip || o.Op == plan.OpRefuse {
			add(o.Ref, o.Live)
		}
	}
	return users
}

// listReferences returns the objects that an object needs. Optional references don't count.
func listReferences(user object.Ref, body map[string]any) []object.Ref {
	var list []map[string]any
	key := "name"
	switch user.GroupKind().String() {
	case "ServiceAccount":
		list = fields.MapsAt(body, "imagePullSecrets")
	case "Ingress.networking.k8s.io":
		list, key = fields.MapsAt(fields.MapAt(body, "spec"), "tls"), "secretName"
	default:
		return order.PodNeeds(user, body)
	}
	var secrets []object.Ref
	for _, item := range list {
		secrets = append(secrets, object.Ref{Kind: "Secret", Namespace: user.Namespace, Name: fields.TextAt(item, key)})
	}
	return secrets
}

// rollsAllPods reports whether writing a workload replaces all of its Pods.
func rollsAllPods(o *plan.Object) bool {
	partition := object.Field(o.Desired.Body, "spec", "updateStrategy", "rollingUpdate", "partition")
	return (o.Op == plan.OpUpdate || o.Op == plan.OpReplace) && o.RestartsPods() && (partition == nil || partition == int64(0))
}
