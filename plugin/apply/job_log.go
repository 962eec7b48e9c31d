package apply

import (
	"context"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
)

// watchJobPods follows the Pods of a Job that Kubernetes deletes when it fails. That can happen within
// seconds, so the lists of podWatch would be too late. They only serve a user who may not watch.
func (r *run) watchJobPods(n *node) {
	selector := kinds.PodSelector(n.latest.Object)
	if selector == nil || n.step == stepGone || !r.mayLoseLog(n) {
		return
	}
	ctx, cancel := context.WithCancel(r.work)
	// With an old etcd, a server takes seconds to prove that its cache is current.
	options := cluster.ListOptions{
		Namespace:       n.planned.Ref.Namespace,
		LabelSelector:   selector.String(),
		ResourceVersion: "0",
	}
	go func() {
		defer cancel()
		for change, err := range cluster.Rewatch(ctx, r.exec.Client, r.clock, pods.Mapping(), options) {
			if apierrors.IsForbidden(err) {
				return
			}
			r.post(func() {
				if n.phase != phaseWaiting {
					cancel()
				} else if change.Object != nil && metav1.IsControlledBy(change.Object, n.latest) {
					r.keepLastCrash(n, readiness.Pod{Unstructured: change.Object})
				}
			})
		}
	}()
}

func (r *run) mayLoseLog(n *node) bool {
	spec := fields.MapAt(n.latest.Object, "spec")
	return r.showsLogs() && kinds.FindWorkload(n.planned.Ref.GroupKind()).Ends &&
		(kinds.PodSpec(n.planned.Ref, n.latest.Object)["restartPolicy"] == "OnFailure" ||
			spec["activeDeadlineSeconds"] != nil || spec["ttlSecondsAfterFinished"] == int64(0))
}

// keepLastCrash reads the log of a Job's Pod after each crash. A Pod that never crashed is read when its
// deletion begins.
func (r *run) keepLastCrash(n *node, pod readiness.Pod) {
	t := readiness.JudgePod(pod)
	live := n.latest
	earlier := n.lastCrash
	isNews := pod.CountCrashes() > n.crashes[pod.GetUID()]
	if pod.GetDeletionTimestamp() != nil {
		isNews = earlier == nil
	}
	if !isNews || t.Reason == "" {
		return
	}
	n.noteCrashes(pod)
	t.Previous = t.Previous || (t.Ending == readiness.NotEnded && t.Restarts > 0) // it already runs again
	n.lastCrash = sync.OnceValue(func() cause.Cause {
		c := r.newFinder(pods.NewReader(r.exec.Client)).ExplainPod(r.work, live, t)
		if earlier != nil && (!c.HasLogLines || t.Ending == readiness.NotEnded) && earlier().HasLogLines {
			return earlier()
		}
		return c
	})
	go n.lastCrash()
}

func (n *node) noteCrashes(pod readiness.Pod) {
	if n.crashes == nil {
		n.crashes = map[types.UID]int{}
	}
	n.crashes[pod.GetUID()] = pod.CountCrashes()
}
