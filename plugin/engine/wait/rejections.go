package wait

import (
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
)

const (
	// minRejections and minRejectionTime tell a series from one node that refuses several Pods at once.
	minRejections    = 3
	minRejectionTime = 15 * time.Second
)

// rejections has the new Pods of a subject that a kubelet has refused. Their controller replaces each of them, so no
// single Pod has a lasting fault.
type rejections struct {
	pods sets.Set[types.UID]
	// lists counts the lists of Pods that had a new rejection. first is the time of the earliest one.
	lists int
	first time.Time
}

// note takes one list of Pods. It reports whether the list continues a long series of rejections.
func (r *rejections) note(all []readiness.Pod, now time.Time) bool {
	if r.lists == 0 {
		*r = rejections{pods: sets.New[types.UID](), first: now}
	}
	known := len(r.pods)
	for _, pod := range all {
		if pod.Age == readiness.New && pod.IsRejected() {
			r.pods.Insert(pod.GetUID())
		}
	}
	if len(r.pods) == known {
		return false
	}
	r.lists++
	return r.lists >= minRejections && now.Sub(r.first) >= minRejectionTime
}
