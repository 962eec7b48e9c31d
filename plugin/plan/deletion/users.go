package deletion

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// keepUsed turns deletions into leftovers if an object that stays, or a running Pod, needs their object.
func keepUsed(ctx context.Context, c *check) {
	mayBeUsed := newUsageTest(c.plan)
	candidates := slices.DeleteFunc(slices.Clone(c.plan.Objects), func(o *plan.Object) bool { return !mayBeUsed(o) })
	if !c.Policy.KeepUsed || len(candidates) == 0 {
		return
	}
	ending := findCascading(c.plan)
	for _, o := range c.plan.Objects {
		if rollsAllPods(o) {
			ending[o.UID] = o
		}
	}
	owners, planned := newAncestry(c.Pods, c.plan, ending), c.findPlannedUsers()
	outside, reasons := c.findOutsideUsers(ctx, owners, candidates, planned), map[*plan.Object]string{}
	// A ServiceAccount that stays keeps its pull secrets, so the objects with links come first.
	slices.SortStableFunc(candidates, func(a, b *plan.Object) int { return len(links.Find(b.Ref, b.Live)) - len(links.Find(a.Ref, a.Live)) })
	for _, o := range candidates {
		found := planned[o.Ref]
		if len(found) == 0 {
			var err error
			if found, err = owners.findUsingPods(ctx, o.Ref); err != nil && o.Ref.Namespace != "" {
				c.noteUnchecked("whether Pods in namespace "+o.Ref.Namespace+" use the deleted objects", err)
			} else if err != nil {
				c.noteUnchecked("whether Pods use the deleted classes", err)
			}
		}
		if len(found) == 0 {
			found = outside[o.Ref]
		}
		if len(found) > 0 {
			reasons[o] = describeUsers(found)
			planned.add(o.Ref, o.Live)
		}
	}
	c.leaveOver(reasons)
}

func (c *check) leaveOver(reasons map[*plan.Object]string) {
	c.plan.Objects = slices.DeleteFunc(c.plan.Objects, func(o *plan.Object) bool {
		if reasons[o] != "" {
			stays := plan.NewLeftover(o.Manifest, o.Key)
			stays.Reason, stays.InUse = reasons[o], true
			c.plan.Leftover = append(c.plan.Leftover, stays)
		}
		return reasons[o] != ""
	})
}

// newUsageTest returns a function that reports whether the run deletes an object of a kind that a link can
// keep. If it deletes the Namespace too, the object can't stay.
func newUsageTest(p *plan.Plan) func(*plan.Object) bool {
	isDeleted := findDeletedNamespaces(p)
	return func(o *plan.Object) bool {
		return o.Op == plan.OpDelete && !isDeleted[o.Ref.Namespace] && len(listKeepingRows(o.Ref.GroupKind())) > 0
	}
}

func listKeepingRows(kind schema.GroupKind) []*links.Row {
	return slices.DeleteFunc(slices.Clone(links.RowsTo(kind)), func(r *links.Row) bool { return !r.CanKeep(kind) })
}

func findDeletedNamespaces(p *plan.Plan) map[string]bool {
	isDeleted := map[string]bool{}
	for _, o := range p.Objects {
		if o.Op == plan.OpDelete && o.Ref.GroupKind() == namespaceKind {
			isDeleted[o.Ref.Name] = true
		}
	}
	return isDeleted
}

func describeUsers(users []object.Ref) string {
	return "it is still used by " + wording.List(slices.Compact(slices.SortedFunc(slices.Values(users), object.CompareRefs)), maxNames)
}

// userIndex maps objects to the objects that keep them.
type userIndex map[object.Ref][]object.Ref

func (index userIndex) add(user object.Ref, body map[string]any) {
	for _, used := range links.ListTargets(user, body, links.Link.Keeps) {
		index[used] = append(index[used], user)
	}
}

// findPlannedUsers reads the desired objects, and the live objects that the run doesn't write.
func (c *check) findPlannedUsers() userIndex {
	index := userIndex{}
	for _, o := range c.Desired {
		index.add(o.Ref(), o.Body)
	}
	for _, o := range c.plan.Omitted {
		index.add(o.Ref, o.Live)
	}
	for _, o := range c.plan.Objects {
		if o.Op == plan.OpSkip || o.Op.IsRefusal() {
			index.add(o.Ref, o.Live)
		}
	}
	return index
}

// findOutsideUsers lists the kinds that may use a candidate which the plan doesn't use.
func (c *check) findOutsideUsers(ctx context.Context, owners ancestry, candidates []*plan.Object, planned userIndex) userIndex {
	scopes, seen := sets.New[links.Scope](), sets.New[links.Scope]()
	for _, o := range candidates {
		if place := (links.Scope{Kind: o.Ref.GroupKind(), Namespace: o.Ref.Namespace}); len(planned[o.Ref]) == 0 && !seen.Has(place) {
			seen.Insert(place)
			for _, row := range listKeepingRows(place.Kind) {
				scopes.Insert(row.ListScopes(place.Namespace)...)
			}
		}
	}
	sources, _ := c.Pods.ListSources(ctx, scopes) // the effect broken-link needs the same lists, and reports their errors
	for _, o := range c.plan.Objects {
		if o.Op.Writes() {
			delete(sources, o.Ref)
		}
	}
	index := userIndex{}
	for ref, u := range sources {
		if !owners.deletedNamespaces[ref.Namespace] {
			index.add(ref, u.Object)
		}
	}
	for _, o := range candidates {
		index[o.Ref] = slices.DeleteFunc(index[o.Ref], func(user object.Ref) bool {
			_, gone, err := owners.findRoots(ctx, sources[user], 0)
			return gone && err == nil
		})
	}
	return index
}

// rollsAllPods reports whether writing a workload replaces all of its Pods.
func rollsAllPods(o *plan.Object) bool {
	partition := object.Field(o.Desired.Body, "spec", "updateStrategy", "rollingUpdate", "partition")
	return (o.Op == plan.OpUpdate || o.Op == plan.OpReplace) && o.RestartsPods() && (partition == nil || partition == int64(0))
}
