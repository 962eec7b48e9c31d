package readiness

import (
	"cmp"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

const (
	// MaxSilence is how long a run waits for an operator's answer to a write.
	MaxSilence = 5 * time.Second
	// maxProgress is how long a general sign of progress holds a run.
	maxProgress = 2 * time.Minute
	// MinFailure is how long a general sign of failure must last. Many operators retry once a minute.
	MinFailure = time.Minute
)

// Source says how much is known about the status of a kind.
type Source int

// The sources of a verdict. A run only trusts the last two for the objects that it wrote.
const (
	FromRule  Source = iota // a rule of the user, or the code for a kind
	FromTable               // kstatus, or a row in the table of operators
	FromSigns               // the general rules
)

// Silence is the verdict while an operator hasn't answered.
func Silence() Verdict {
	verdict := notChecked("its operator hasn't answered", MaxSilence)
	verdict.Source = FromSigns
	return verdict
}

// bySigns judges a custom resource without a rule. The general rules never hasten the failure of an object
// that kstatus waits for.
func bySigns(live *unstructured.Unstructured) Verdict {
	found := findSign(live)
	verdict := ByStatus(live)
	verdict.Source = FromTable
	switch {
	case found.meaning == needsPerson && verdict.State != Failed:
		verdict = Verdict{Reason: found.text, IsPaused: true, Source: FromSigns}
	case verdict.State == Waiting && found.namesObstacle && FindCondition(live.Object, "Reconciling").Status == "True":
		verdict.Reason = found.text // kstatus only quotes Reconciling
	case verdict.State != Ready:
		verdict.Reason = cmp.Or(verdict.Reason, found.text)
	case found.meaning == failure:
		verdict = Verdict{Reason: found.text, EndsAfter: MinFailure, Condition: "failure", Source: FromSigns}
	case found.meaning == progress:
		verdict = inProgress(found.text)
		verdict.IsAtWork = reportsWork(live)
	}
	return noteSuspension(live, replaceCounter(live, verdict))
}

// replaceCounter improves a reason that only names an old generation. An operator often raises its counter only
// after a success. So its words about the current generation say more, and an earlier failure may be the cause.
func replaceCounter(live *unstructured.Unstructured, verdict Verdict) Verdict {
	words := QuoteCurrentGeneration(live)
	if words != "" && isCounterBehind(live) && !verdict.IsPaused {
		verdict.Reason = words
		return verdict
	}
	if explainStaleStatus(live) == "" {
		return verdict
	}
	worst := findWorst(listSigns(live))
	if worst.meaning == failure {
		verdict.Reason += "; its last report is " + worst.text
	}
	return verdict
}

// AwaitAddress is the verdict of a row for a Gateway that only lacks an address. Without load balancers, it never gets one.
func AwaitAddress() Verdict {
	return Verdict{IsUnchecked: true, LacksAddress: true, EndsAfter: maxProgress, Condition: "address"}
}

func inProgress(reason string) Verdict {
	return Verdict{Reason: reason, IsUnchecked: true, EndsAfter: maxProgress, Condition: "progress", Source: FromSigns}
}

// ByRow completes the verdict of a row in the table of operators. Its reason is in the operator's words. A status about
// an earlier generation doesn't count, apart from a pause, and from a failure without trustsGeneration.
func ByRow(live *unstructured.Unstructured, row Verdict, trustsGeneration bool) Verdict {
	row.Source = FromTable
	stale := explainStaleStatus(live)
	if (row.IsPaused && canStayPaused(live)) || (row.IsFailing() && !trustsGeneration) {
		stale = ""
	}
	switch {
	case IsSilent(live):
		row = Silence()
	case stale != "" && ByStatus(live).State == Ready:
		row = replaceCounter(live, inProgress(stale))
	case stale != "":
		row = replaceCounter(live, Verdict{Reason: stale, Source: FromTable})
	case row.State != Ready:
		row.Reason = cmp.Or(describeState(live), "its operator hasn't reported it as ready")
	}
	return noteSuspension(live, row)
}
