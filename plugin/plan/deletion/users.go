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
	owners, mayBeUsed := newAncestry(c.Pods, c.plan, ending), newUsageTest(c.plan)
	c.plan.Objects = slices.DeleteFunc(c.plan.Objects, func(o *plan.Object) bool {
		if !mayBeUsed(o) {
			return false
		}
		found := users[o.Ref]
		if len(found) == 0 {
			var err error
			if found, err = owners.findUsingPods(ctx, o.Ref); err != nil {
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

// newUsageTest returns a function that reports whether the run deletes an object of a kind that Pods refer
// to. If it deletes the Namespace too, no user remains.
func newUsageTest(p *plan.Plan) func(*plan.Object) bool {
	isDeleted := map[string]bool{}
	for _, o := range p.Objects {
		if o.Op == plan.OpDelete && o.Ref.GroupKind() == namespaceKind {
			isDeleted[o.Ref.Name] = true
		}
	}
	usable := []string{"ConfigMap", "Secret", "ServiceAccount", claimKind.Kind}
	return func(o *plan.Object) bool {
		return o.Op == plan.OpDelete && o.Ref.Group == "" && slices.Contains(usable, o.Ref.Kind) && !isDeleted[o.Ref.Namespace]
	}
}

func describeUsers(users []object.Ref) string {
	return "it is still used by " + wording.List(users, maxNames)
}

// findReferences maps objects to the desired objects that refer to them, and to the live objects
// that the run doesn't write.
func findReferences(p *plan.Plan, desired []object.Object) map[object.Ref][]object.Ref {
	users, seen := map[object.Ref][]object.Ref{}, map[[2]object.Ref]bool{}
	add := func(user object.Ref, body map[string]any) {
		for _, used := range listReferences(user, body) {
			if link := [2]object.Ref{user, used}; !seen[link] {
				users[used], seen[link] = append(users[used], user), true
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
