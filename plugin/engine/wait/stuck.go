package wait

import (
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// checkStuck decides whether a Pod of a subject's new revision has a lasting fault.
func checkStuck(t *step, s *subject, found Pods) {
	if t.Stuck == IgnoreStuck || s.state != waiting {
		return
	}
	warnIfBlocked(t, s, found.Troubles)
	counting := slice.Filter(found.Troubles, func(trouble readiness.Trouble) bool {
		return trouble.NameFault() != "" && trouble.Pod.Age == readiness.New && !t.mayRecover(s, trouble)
	})
	s.containers.noteFaults(counting, t.now)
	lasting := slice.Filter(found.Troubles, func(trouble readiness.Trouble) bool {
		h := s.containers.findFor(trouble)
		hasRetried := t.hasRetried(s, h, trouble.Restarts) // also without a fault, since it notes the count
		return hasRetried && h.hasLastingFault(t.now)
	})
	fault := s.findOldestFault(lasting)
	if s.rejections.note(found.All, t.now) && fault.Text == "" {
		fault = lastingFault{readiness.Fault{Text: "are rejected by their nodes, one after another"}, s.rejections.first}
	}
	t.withFailingPods[s] = t.isFailingJob(s, found.All) || fault.Text != "" || slices.ContainsFunc(found.Troubles, blocksRollout)
	if fault.Text == "" || t.mustKeepWaiting(s) {
		return
	}
	text := "its new Pods " + fault.Text
	if s.isUntouched() && !s.Planned.Past.Awaited {
		text = "its Pods " + fault.Text
	}
	wasStuck := s.isStuck
	s.isStuck = true
	switch {
	case t.Stuck == FailIfStuck:
		t.failWithCause(s, s.describeLastState().withPrefix(text+": "))
	case s.isHopeless(fault, found.Troubles, t.now):
		t.endHopeless(s, fault, text)
	case !wasStuck:
		t.report(s, Report{Type: Stuck, Reason: text + ". Unless they recover, the run only waits for " + s.describeFirstLimit(fault.since)})
	}
}

func blocksRollout(trouble readiness.Trouble) bool {
	return trouble.NeedsDeletion && trouble.Fault.Text != ""
}

// warnIfBlocked reports each Pod once that keeps a workload from its new revision. The object
// doesn't fail, because the Pod may recover.
func warnIfBlocked(t *step, s *subject, troubles []readiness.Trouble) {
	var names []string
	for _, trouble := range troubles {
		pod := s.containers.find(trouble.Pod, "")
		if blocksRollout(trouble) && !pod.isNamed && !s.mayDelete(trouble) {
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
