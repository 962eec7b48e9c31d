package deletion

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// maxPodListAge is how long Recheck reuses a list of Pods.
const maxPodListAge = time.Second

// findUsingPods returns the active Pods that need an object, and that stay. If the owners of a Pod can't be read, it
// is left out and the error is returned with the other Pods.
func (l losses) findUsingPods(ctx context.Context, used object.Ref) (users []object.Ref, readErr error) {
	all, readErr := l.FindUsers(ctx, used, view.Active)
	if readErr != nil {
		return nil, readErr
	}
	for _, pod := range all {
		isDeleted := l.roots.ByUID[pod.GetUID()] != nil || l.deletedNamespaces[pod.Ref.Namespace]
		if isDeleted || !slices.ContainsFunc(pod.Links, links.Link.Keeps) {
			continue
		}
		isGone, err := l.isDeletedWithOwners(ctx, pod.Unstructured)
		switch {
		case err != nil:
			if !cluster.IsFailedRead(readErr) {
				readErr = err
			}
		case !isGone:
			users = append(users, pod.Ref)
		}
	}
	return users, readErr
}

// Recheck returns a function that looks at the Pods just before a deletion. It returns the reason to
// keep the object, or nil. Unlike the plan, it counts the Pods of rolled workloads, since the run may
// not have waited for their end. It is safe for concurrent use.
func Recheck(
	c pods.Client, p *plan.Plan, policy Policy, now func() time.Time,
) func(context.Context, *plan.Object) *prune.Kept {
	listNeedable := newNeedableLister(p, policy)
	var mu sync.Mutex
	var lost losses
	var read time.Time
	return func(ctx context.Context, o *plan.Object) *prune.Kept {
		if isReplacedClaim(o) {
			return recheckClaim(ctx, view.New(pods.NewReader(c), p), o)
		}
		needable := listNeedable(o)
		if len(needable) == 0 || kinds.IsDefinition(o.Ref) { // the Pods of a definition's objects would look like those of others
			return nil
		}
		mu.Lock()
		defer mu.Unlock()
		if lost.View == nil || now().Sub(read) > maxPodListAge {
			lost = newLosses(pods.NewReader(c), p)
			read = now()
		}
		for _, ref := range needable {
			users, err := lost.findUsingPods(ctx, ref)
			switch {
			case len(users) > 0:
				found := usage{deleted: o.Ref, used: ref, users: users}
				return &prune.Kept{Filter: "in-use", Reason: found.describeWithRemedy()}
			case cluster.IsFailedRead(err): // the plan has reported a missing right
				read = now() // the other deletions needn't wait for the same failure
				return keepUnchecked(err)
			}
		}
		return nil
	}
}

// recheckClaim also finds the Pods of hooks, and those that have got a node since the plan.
func recheckClaim(ctx context.Context, v *view.View, claim *plan.Object) *prune.Kept {
	reason, err := explainMountedClaim(ctx, v, claim, nil)
	switch {
	case cluster.IsFailedRead(err): // the plan has reported a missing right
		return keepUnchecked(err)
	case reason != "":
		const hookAdvice = " If a chart's hook starts that Pod, give the hook the delete policy hook-succeeded."
		return &prune.Kept{Filter: "in-use", Reason: reason + hookAdvice, Refused: true}
	}
	return nil
}

func keepUnchecked(readErr error) *prune.Kept {
	return &prune.Kept{Filter: "in-use", Reason: describeFailure(readErr) + ". " + plan.HeldAdvice, ReadErr: readErr}
}
