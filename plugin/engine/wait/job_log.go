package wait

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// watchJobPods follows the Pods of a Job that Kubernetes deletes when it fails. That can happen within
// seconds, so the lists of podWatch would be too late. They only serve a user who may not watch.
func watchJobPods(t *step, s *subject) {
	if kinds.PodSelector(s.latest.Object) != nil && s.mayLoseLog() {
		t.request(WatchJobPods{ID: s.ID, Live: s.latest})
	}
}

func (s *subject) mayLoseLog() bool {
	ref := s.Planned.Ref
	if !s.config.ShowsLogs || !kinds.FindWorkload(ref.GroupKind()).Ends {
		return false
	}
	spec := fields.MapAt(s.latest.Object, "spec")
	return kinds.PodSpec(ref, s.latest.Object)["restartPolicy"] == "OnFailure" ||
		spec["activeDeadlineSeconds"] != nil ||
		spec["ttlSecondsAfterFinished"] == int64(0)
}

// keepLastCrash reads the log of a Job's Pod after each crash. A Pod that never crashed is read when its
// deletion begins.
func keepLastCrash(t *step, s *subject, pod readiness.Pod) {
	trouble := readiness.JudgePod(pod)
	whole := s.containers.find(pod, "")
	isNews := pod.CountCrashes() > whole.loggedCrashes
	if pod.GetDeletionTimestamp() != nil {
		isNews = !s.containers.has(func(h *history) bool { return h.hasLog })
	}
	if !isNews || trouble.Reason == "" {
		return
	}
	whole.loggedCrashes = pod.CountCrashes()
	whole.hasLog = true
	runsAgain := trouble.Ending == readiness.NotEnded && trouble.Restarts > 0
	trouble.Previous = trouble.Previous || runsAgain
	t.request(KeepLog{ID: s.ID, Live: s.latest, Trouble: trouble})
}
