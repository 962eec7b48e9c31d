package deletion

import (
	"context"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/prune"
)

// maxPodListAge is how long Recheck reuses a list of Pods.
const maxPodListAge = time.Second

// findUsingPods returns the Pods that refer to an object. Pending Pods count. Terminating and
// finished Pods don't, and neither do the Pods of the planned objects. If the owners of a Pod can't
// be read, it is left out and the error is returned with the other Pods.
func (a ancestry) findUsingPods(ctx context.Context, used object.Ref) (users []object.Ref, readErr error) {
	index, readErr := a.users.Get(used.Namespace, func() (usersByObject, error) {
		return a.indexUsers(ctx, used.Namespace)
	})
	for _, pod := range slices.Compact(slices.Clone(index[used])) {
		_, gone, err := a.findRoots(ctx, pod, 0)
		switch {
		case err != nil:
			if !cluster.IsFailedRead(readErr) {
				readErr = err
			}
		case !gone:
			users = append(users, object.RefOf(pod.Object))
		}
	}
	return users, readErr
}

type usersByObject map[object.Ref][]*unstructured.Unstructured

func (a ancestry) indexUsers(ctx context.Context, namespace string) (usersByObject, error) {
	all, err := a.live.List(ctx, namespace, "")
	index := usersByObject{}
	for _, pod := range all {
		if !kinds.HasEnded(pod.Object) && a.planned[pod.GetUID()] == nil && !a.deletedNamespaces[pod.GetNamespace()] {
			for _, used := range links.ListTargets(object.RefOf(pod.Object), pod.Object, links.Link.Keeps) {
				index[used] = append(index[used], pod)
			}
		}
	}
	return index, err
}

// Recheck returns a function that looks at the Pods just before a deletion. It returns the reason to
// keep the object, or nil. Unlike the plan, it counts the Pods of rolled workloads, since the run may
// not have waited for their end. It is safe for concurrent use.
func Recheck(
	c pods.Client, p *plan.Plan, policy Policy, now func() time.Time,
) func(context.Context, *plan.Object) *prune.Kept {
	listNeedable := newNeedableLister(p, policy)
	var mu sync.Mutex
	var owners ancestry
	var read time.Time
	return func(ctx context.Context, o *plan.Object) *prune.Kept {
		needable := listNeedable(o)
		if len(needable) == 0 || kinds.IsDefinition(o.Ref) { // the Pods of a definition's objects would look like those of others
			return nil
		}
		mu.Lock()
		defer mu.Unlock()
		if owners.live == nil || now().Sub(read) > maxPodListAge {
			owners = newAncestry(pods.NewReader(c), p, findCascading(p))
			read = now()
		}
		for _, ref := range needable {
			users, err := owners.findUsingPods(ctx, ref)
			switch {
			case len(users) > 0:
				found := usage{deleted: o.Ref, used: ref, users: users}
				return &prune.Kept{Filter: "in-use", Reason: found.describeWithRemedy()}
			case cluster.IsFailedRead(err): // the plan has reported a missing right
				read = now() // the other deletions needn't wait for the same failure
				return &prune.Kept{
					Filter:  "in-use",
					Reason:  describeFailure(err) + ". " + plan.HeldAdvice,
					ReadErr: err,
				}
			}
		}
		return nil
	}
}
