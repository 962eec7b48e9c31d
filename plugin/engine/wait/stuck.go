package wait

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// checkStuck decides whether a Pod of a subject's new revision has a lasting fault.
func checkStuck(t *step, s *subject, troubles []readiness.Trouble) {
	if t.Stuck == IgnoreStuck || s.state != waiting || s.isStuck {
		return
	}
	warnIfBlocked(t, s, troubles)
	counting := slice.Filter(troubles, func(trouble readiness.Trouble) bool {
		return trouble.Fault.Text != "" && trouble.Pod.Age == readiness.New && !t.mayRecover(s, trouble)
	})
	lasting, isStuck := s.containers.findLastingFault(counting, t.now)
	if !isStuck {
		return
	}
	s.isStuck = true
	text := "its new Pods " + lasting.Fault.Text
	if s.isUntouched() && !s.Planned.Awaited {
		text = "its Pods " + lasting.Fault.Text
	}
	if t.Stuck == FailIfStuck {
		t.failWithCause(s, text+": "+s.describeLastState())
		return
	}
	text += fmt.Sprintf(". Unless they recover, the run only waits for the timeout of %s. apply --fail-fast ends a run at this point",
		s.findShortestTimeout())
	t.report(s, Report{Type: Stuck, Reason: text})
}

// warnIfBlocked reports each Pod once that keeps a workload from its new revision. The object
// doesn't fail, because the Pod may recover.
func warnIfBlocked(t *step, s *subject, troubles []readiness.Trouble) {
	var names []string
	for _, trouble := range troubles {
		pod := s.containers.find(trouble.Pod, "")
		if trouble.NeedsDeletion && trouble.Fault.Text != "" && !pod.isNamed {
			pod.isNamed = true
			names = append(names, trouble.Pod.GetName())
		}
	}
	slices.Sort(names)
	if len(names) > 0 {
		t.note(s, "the "+s.Planned.Ref.Kind+" doesn't replace broken Pods that have an earlier template. "+
			"The run waits until they recover, or until you delete them: "+strings.Join(names, ", "))
	}
}

// warnAboutOldPods names each failing Pod once that an operator has kept since before the run's change. Many operators
// only replace a Pod while all Pods are ready.
func warnAboutOldPods(t *step, s *subject, all []readiness.Pod) {
	if t.Stuck == IgnoreStuck || kinds.IsWorkload(s.Planned.Ref) || t.since(s.begun) < s.findOperatorLead() {
		return
	}
	for _, pod := range all {
		whole := s.containers.find(pod, "")
		if pod.Age != readiness.Old || whole.isNamed || kinds.HasEnded(pod.Object) || readiness.JudgePod(pod).Fault.Text == "" {
			continue
		}
		whole.isNamed = true
		t.note(s, "Pod "+pod.GetName()+" is from before this change, and still fails. If the operator doesn't replace that Pod, delete it")
	}
}
