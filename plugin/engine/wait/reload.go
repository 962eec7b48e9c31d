package wait

import (
	"cmp"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// reloadWait is the time that a reloader has to restart a workload.
type reloadWait struct{ until time.Time }

func (r reloadWait) isPending(now time.Time) bool { return now.Before(r.until) }

func (s *subject) hasReloader() bool { return s.Reload != nil && s.Reload.HasReloader }

// isReloaded reports whether a restart has begun.
func (s *subject) isReloaded() bool { return s.latest != nil && s.showsRestart(s.latest) }

// showsRestart reports whether a workload with new settings has new Pods that the run must await. Outside the plan,
// a change beyond annotations and variables is the release of another user.
func (s *subject) showsRestart(now *unstructured.Unstructured) bool {
	if s.Reload == nil || hasOnlyMetadata(now) {
		return false
	}
	ref := s.Planned.Ref
	before := s.Reload.Workload.Live
	if !startsNewPods(ref, before, now.Object) {
		return false
	}
	return !s.IsOutside || object.Equal(omitRestartFields(ref, before), omitRestartFields(ref, now.Object))
}

// showsNewRestart reports whether a restart has begun after the last wait.
func (s *subject) showsNewRestart(now *unstructured.Unstructured) bool {
	return s.showsRestart(now) && startsNewPods(s.Planned.Ref, s.latest.Object, now.Object)
}

// isOnlyWatchedForRestart reports whether nothing has set a workload in motion so far.
func (s *subject) isOnlyWatchedForRestart() bool { return !s.judge.hasNewSpec && !s.hasNewPods() }

// startsNewPods compares two states of a workload. Argo Rollouts has a field for a restart.
func startsNewPods(ref object.Ref, before, now map[string]any) bool {
	return !object.Equal(kinds.Template(ref, before), kinds.Template(ref, now)) ||
		!object.Equal(object.Field(before, "spec", "restartAt"), object.Field(now, "spec", "restartAt"))
}

// omitRestartFields returns the Pod template of a workload without its annotations and variables.
func omitRestartFields(ref object.Ref, workload map[string]any) map[string]any {
	template := kinds.Template(ref, workload)
	spec := runtime.DeepCopyJSON(fields.MapAt(template, "spec"))
	for _, container := range kinds.Containers(spec) {
		delete(container, "env")
	}
	return map[string]any{"labels": object.Field(template, "metadata", "labels"), "spec": spec}
}

// awaitsResume reports whether a reloader has paused a rollout that the run needs.
func (s *subject) awaitsResume() bool {
	return s.latest != nil && s.config.Plan.Rules.IsPausedByReloader(s.latest.Object) && !s.mayStayUnready()
}

// weighReload withholds a verdict that may be about the Pods from before the restart, or about a reloader's pause.
func (s *subject) weighReload(verdict readiness.Verdict, now time.Time) readiness.Verdict {
	isRollingOut := s.isReloaded() && verdict.State != readiness.Ready
	switch {
	case verdict.Held && s.awaitsResume():
		return readiness.Verdict{Reason: "its reloader has paused it, and resumes it later"}
	case s.reload.isPending(now) && !isRollingOut:
		return readiness.Verdict{Reason: "its reloader may restart it"}
	default:
		return verdict
	}
}

// expectReload lets a subject wait for its restart, also if it has already passed. Without a trace of a reloader, the
// confirmation looks for the restart.
func (t *step) expectReload(given Subject) {
	s := t.find(given.ID)
	if s == nil {
		s = t.add(given)
	}
	s.Reload = given.Reload
	switch {
	case s.IsDeleted, s.state == explaining:
	case s.state == waiting:
		t.awaitReloader(s)
	case !s.hasReloader():
		s.first = cmp.Or(s.first, s.Live)
		s.latest = cmp.Or(s.latest, s.Live)
		t.confirmation.add(s, t.now)
		s.watch.hasNewSettings = true
	default:
		t.confirmation.add(s, t.now)
		t.reopen(s)
		s.begun = t.now
		s.Live = cmp.Or(s.latest, &unstructured.Unstructured{Object: s.Planned.Live})
		t.begin(s)
	}
}

// awaitReloader gives a reloader the time of an operator's first answer.
func (t *step) awaitReloader(s *subject) {
	if !s.hasReloader() {
		return
	}
	limit := min(readiness.MaxSilence, s.findShortestTimeout()/2)
	s.reload.until = t.now.Add(limit)
	t.whileWaiting(s, limit, func(t *step) {
		if s.reload.isPending(t.now) {
			return
		}
		verdict := s.decide(s.latest, t.now)
		if verdict.State != readiness.Ready && !s.mustWait(t.now) {
			t.end(s, Report{Type: Released})
			return
		}
		t.handleVerdict(s, verdict)
	})
}
