package deletion

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/order"
)

// maxPodListAge is how long Recheck reuses a list of Pods.
const maxPodListAge = time.Second

// findUsingPods returns the Pods that refer to an object. Pending Pods count. Terminating and
// finished Pods don't, and neither do the Pods of the planned objects. If the owners of a Pod can't
// be read, it is left out and the error is returned with the other Pods.
func (a ancestry) findUsingPods(ctx context.Context, used object.Ref) (users []object.Ref, unread error) {
	pods, unread := a.lists.list(ctx, podKind, used.Namespace)
	for _, pod := range pods {
		ref := object.Ref{Kind: podKind.Kind, Namespace: pod.GetNamespace(), Name: pod.GetName()}
		if kinds.HasEnded(pod.Object) || a.planned[pod.GetUID()] != nil || !slices.Contains(order.PodNeeds(ref, pod.Object), used) {
			continue
		}
		switch _, gone, err := a.findRoots(ctx, pod, 0); {
		case err != nil:
			unread = err
		case !gone:
			users = append(users, ref)
		}
	}
	return users, unread
}

// Recheck returns a function that looks at the Pods just before a deletion. It returns the reason to
// keep the object, or "". Unlike the plan, it counts the Pods of rolled workloads, since the run may
// not have waited for their end. It is safe for concurrent use.
func Recheck(c Reader, p *plan.Plan, now func() time.Time) func(context.Context, *plan.Object) string {
	var mu sync.Mutex
	var pods ancestry
	var read time.Time
	return func(ctx context.Context, o *plan.Object) string {
		if !mayBeUsed(p, o) {
			return ""
		}
		mu.Lock()
		defer mu.Unlock()
		if pods.lists == nil || now().Sub(read) > maxPodListAge {
			pods, read = newAncestry(newLists(c), p, findCascading(p)), now()
		}
		users, _ := pods.findUsingPods(ctx, o.Ref) // the plan has reported what it can't check
		if len(users) == 0 {
			return ""
		}
		return describeUsers(users)
	}
}
