package wait

import (
	"cmp"
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// maxOperatorLead is how long hooks and tests wait for an operator. It may need a hook, as a Certificate needs
// the Issuer that a post-install hook creates.
const maxOperatorLead = 30 * time.Second

// minPause is how long the pause of a written workload must last. Argo Rollouts repeats the pause of the earlier
// release in its first answer.
const minPause = time.Second

// judge gives the verdicts on the states of one object. It remembers what the run expects from the object's operator.
type judge struct {
	config    *Config
	planned   *plan.Object
	isWritten bool
	classes   classes
	// isBinding is set if the operator's reports may hold or fail the run.
	isBinding bool
	// isChanged is set if this run, or an earlier one that didn't finish, has created the object or changed its spec.
	isChanged bool
	// hasNewSpec is set if the operator works on a change of this run, or of an earlier one that didn't finish.
	hasNewSpec bool
	// mustAnswer is set for a new object whose kind gets a status, by the table of operators.
	mustAnswer bool
	// unanswered is the object after the write, until the operator has answered it.
	unanswered *unstructured.Unstructured
	// oldDeadline is the result of findOldDeadline.
	oldDeadline map[string]any
}

// decide returns the verdict that the run acts on. age is the time since the write.
func (j *judge) decide(u *unstructured.Unstructured, age time.Duration) readiness.Verdict {
	verdict := j.byRules(u)
	if verdict.State == readiness.Failed && j.oldDeadline != nil {
		verdict = j.byRules(withoutCondition(u, j.oldDeadline))
	}
	if verdict.Source != readiness.FromRule {
		verdict = j.weighOperator(u, verdict, age)
	}
	if verdict.Reason != "" && !kinds.IsBuiltIn(j.planned.Ref.Group) { // an operator may quote any Secret that it reads
		verdict.Reason = j.config.ScrubAll(verdict.Reason)
	}
	return verdict
}

// byRules judges a state of the object by the user's rules and the built-in ones.
func (j *judge) byRules(u *unstructured.Unstructured) readiness.Verdict {
	byRules := rules.Judge{
		Strategy:  j.planned.Strategy,
		WaitRules: j.config.WaitRules,
		Binding:   j.classes[readiness.FindDecidingClass(u.Object)],
		Before:    j.planned.Live,
	}
	return byRules.Decide(u)
}

// hasRule reports whether a rule of the user or the table of operators decides when the object is ready.
func (j *judge) hasRule(u *unstructured.Unstructured) bool {
	return readiness.IsRuled(u, rules.ReadinessRules(j.planned.Strategy, j.config.WaitRules)...)
}

// isRuledByUser is hasRule without the table of operators.
func (j *judge) isRuledByUser(u *unstructured.Unstructured) bool {
	return j.hasRule(u) && j.byRules(u).Source == readiness.FromRule
}

// expectOperator decides what the run expects from the operator of an object. u is Subject.Live. hasLead is set if
// hooks and tests only give the operator a head start. Otherwise they wait for as long as it takes.
func (j *judge) expectOperator(u *unstructured.Unstructured, hasReloader bool) (hasLead bool) {
	o := j.planned
	if kinds.IsBuiltIn(o.Ref.Group) {
		return false
	}
	before := &unstructured.Unstructured{Object: o.Live}
	isNew := j.isWritten && before.GetUID() != u.GetUID()
	isChanged := j.isWritten && before.GetGeneration() != u.GetGeneration()
	j.isChanged = isNew || isChanged || o.Past.Awaited
	hasNewSpec := j.config.AwaitsOperators && j.isChanged
	if j.byRules(u).Source == readiness.FromRule {
		j.hasNewSpec = hasNewSpec && j.isRuledByUser(u) && j.needsStatus(u)
		return false
	}
	isRepair := isChanged && j.hadFailed(before)
	j.isBinding = isNew || o.Past.Awaited || hasReloader || isRepair || (j.isWritten && !j.wasUnhealthy(before))
	hasStatus := rules.ExpectsAnswer(u, o.Mapping.HasStatus())
	if !isNew {
		hasStatus = !readiness.IsSilent(before) && rules.ExpectsAnswer(u, true)
	}
	hasOwnStatus := o.Request.Status != nil || o.Request.Send["status"] != nil
	isOperated := hasStatus && !hasOwnStatus
	j.mustAnswer = isNew && rules.ExpectsAnswer(u, false)
	j.unanswered = nil
	if isOperated && (isNew || isChanged) {
		j.unanswered = u
	}
	j.hasNewSpec = hasNewSpec && j.isBinding && isOperated
	return readiness.ByStatus(u).State == readiness.Ready
}

// needsStatus reports whether an object wouldn't be ready without its status. A rule may turn the wait off.
func (j *judge) needsStatus(u *unstructured.Unstructured) bool {
	body := maps.Clone(u.Object)
	delete(body, "status")
	return j.byRules(&unstructured.Unstructured{Object: body}).State != readiness.Ready
}

// noteAnswer reports whether a state of the object is the operator's first answer to the write.
func (j *judge) noteAnswer(u *unstructured.Unstructured) bool {
	if j.unanswered == nil || !readiness.HasAnswered(j.unanswered, u) {
		return false
	}
	j.unanswered = nil
	return true
}

// hadFailed reports whether an object had an error before the run.
func (j *judge) hadFailed(before *unstructured.Unstructured) bool {
	return before.Object != nil && j.byRules(before).IsFailing()
}

// wasUnhealthy reports whether an object was in trouble before the run. A workload that is under way isn't, since
// its autoscaler often causes that.
func (j *judge) wasUnhealthy(before *unstructured.Unstructured) bool {
	verdict := j.byRules(before)
	switch {
	case verdict.State == readiness.Ready || verdict.IsPaused:
		return false
	case kinds.IsWorkload(j.planned.Ref):
		return verdict.State == readiness.Failed || verdict.EndsAfter > 0
	default:
		return true
	}
}

// weighOperator turns the verdict on a custom resource into the one that the run acts on.
func (j *judge) weighOperator(u *unstructured.Unstructured, verdict readiness.Verdict, age time.Duration) readiness.Verdict {
	plain := readiness.ByStatus(u)
	isUnanswered := j.unanswered != nil
	switch {
	case !j.config.AwaitsOperators:
		return plain
	case verdict.IsPaused:
		return j.weighPause(u, verdict)
	case verdict.KnowsSpec && (j.isChanged || j.isBinding):
		return verdict
	case isUnanswered && plain.State == readiness.Ready && (verdict.State == readiness.Ready || j.planned.Live == nil):
		return readiness.Silence()
	case verdict.State == readiness.Ready:
		return verdict
	case j.isChanged && verdict.IsFailing():
		verdict.Source = readiness.FromTable // even a general sign fails the object at a time limit
		return verdict
	case verdict.IsAtWork && (j.isChanged || (j.isWritten && j.isBinding)):
		return readiness.Verdict{Reason: verdict.Reason, IsAtWork: true, Source: readiness.FromTable}
	case j.isBinding:
		if verdict.IsUnchecked { // changing signs don't start the time again
			verdict.EndsAfter = max(0, verdict.EndsAfter-age)
		}
		return verdict
	case plain.State != readiness.Ready:
		plain.Reason = cmp.Or(verdict.Reason, plain.Reason)
		return plain
	case j.isWritten:
		return j.excuseEarlierState()
	default:
		return readiness.Verdict{Reason: verdict.Reason, IsUnchecked: true}
	}
}

// excuseEarlierState is the verdict on a written object that wasn't ready before either. The operator's answer may
// still be an error.
func (j *judge) excuseEarlierState() readiness.Verdict {
	before := j.byRules(&unstructured.Unstructured{Object: j.planned.Live})
	verdict := readiness.Verdict{Reason: "it wasn't ready before this run: " + before.Reason, IsUnchecked: true}
	if j.unanswered != nil {
		verdict.EndsAfter = readiness.MaxSilence
		verdict.Condition = "answer"
	}
	return verdict
}

// weighPause delays a pause that may be from before the write.
func (j *judge) weighPause(u *unstructured.Unstructured, verdict readiness.Verdict) readiness.Verdict {
	switch {
	case j.isWritten && kinds.IsWorkload(j.planned.Ref):
		verdict.EndsAfter = minPause
		verdict.Condition = "pause"
	case j.unanswered != nil && !readiness.IsSuspendedBySpec(u):
		verdict.EndsAfter = readiness.MaxSilence
		verdict.Condition = "earlier pause"
	}
	return verdict
}

func (s *subject) findOperatorLead() time.Duration {
	if s.config.NoWait {
		return 0
	}
	return min(maxOperatorLead, s.findShortestTimeout()/3)
}
