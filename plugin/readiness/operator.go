package readiness

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

const (
	// MaxSilence is how long a run waits for an operator's answer to a write.
	MaxSilence = 5 * time.Second
	// maxProgress is how long a general sign of progress holds a run.
	maxProgress = 2 * time.Minute
	// minFailure is how long a general sign of failure must last.
	minFailure = time.Minute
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
	case found.meaning == needsPerson:
		verdict = Verdict{Reason: found.text, IsPaused: true, Source: FromSigns}
	case verdict.State != Ready:
		verdict.Reason = cmp.Or(verdict.Reason, found.text)
	case found.meaning == failure:
		verdict = Verdict{Reason: found.text, EndsAfter: minFailure, Condition: "failure", Source: FromSigns}
	case found.meaning == progress:
		verdict = inProgress(found.text)
	}
	return noteSuspension(live, verdict)
}

func inProgress(reason string) Verdict {
	return Verdict{Reason: reason, IsUnchecked: true, EndsAfter: maxProgress, Condition: "progress", Source: FromSigns}
}

// ByRow completes the verdict of a row in the table of operators. A row only judges a status that is about the
// current spec, and its reason is in the operator's words.
func ByRow(live *unstructured.Unstructured, row Verdict) Verdict {
	row.Source = FromTable
	stale := explainStaleStatus(live)
	switch {
	case IsSilent(live):
		row = Silence()
	case stale != "" && ByStatus(live).State == Ready:
		row = inProgress(stale)
	case stale != "":
		row = Verdict{Reason: stale, Source: FromTable}
	case row.State != Ready:
		row.Reason = cmp.Or(describeState(live), "its operator hasn't reported it as ready")
	}
	return noteSuspension(live, row)
}

// SuspendedNote is the note on a ready object that its operator leaves alone.
const SuspendedNote = "it is suspended until a user resumes it"

// noteSuspension ends the wait for an object that its operator leaves alone.
func noteSuspension(live *unstructured.Unstructured, verdict Verdict) Verdict {
	switch {
	case !isSuspended(live):
		return verdict
	case verdict.State == Ready:
		return Verdict{State: Ready, Note: SuspendedNote, IsPaused: true, Source: verdict.Source}
	default:
		return Verdict{Reason: verdict.Reason, IsPaused: true, Source: verdict.Source}
	}
}

// isSuspended only trusts a current status, since a write may have resumed the object.
func isSuspended(live *unstructured.Unstructured) bool {
	spec := fields.MapAt(live.Object, "spec")
	isSet := func(key string) bool { return spec[key] == true }
	if slices.ContainsFunc([]string{"suspend", "suspended", "pause", "paused"}, isSet) {
		return true
	}
	return explainStaleStatus(live) == "" && hasSign(listSigns(live), suspension)
}
