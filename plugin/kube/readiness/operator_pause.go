package readiness

import (
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// SuspendedNote is the note on a ready object that its operator leaves alone.
const SuspendedNote = "it is suspended until a user resumes it"

// noteSuspension ends the wait for an object that its operator leaves alone.
func noteSuspension(live *unstructured.Unstructured, verdict Verdict) Verdict {
	switch {
	case !isSuspended(live, verdict):
		return verdict
	case verdict.State == Ready:
		return Verdict{State: Ready, Note: SuspendedNote, IsPaused: true, Source: verdict.Source}
	default:
		return Verdict{Reason: verdict.Reason, IsPaused: true, Source: verdict.Source}
	}
}

// IsSuspendedBySpec reports whether a user has suspended a custom resource.
func IsSuspendedBySpec(live *unstructured.Unstructured) bool { return hasSwitch(live, true) }

func hasSwitch(live *unstructured.Unstructured, value bool) bool {
	spec := fields.MapAt(live.Object, "spec")
	keys := []string{"suspend", "suspended", "pause", "paused"}
	return slices.ContainsFunc(keys, func(key string) bool { return spec[key] == value })
}

func isSuspended(live *unstructured.Unstructured, verdict Verdict) bool {
	switch {
	case IsSuspendedBySpec(live):
		return true
	case verdict.State == Failed:
		return false
	case explainStaleStatus(live) != "":
		return canStayPaused(live) && reportsPause(live)
	}
	signs := listSigns(live)
	// A word such as Stopped may also be the result of a failure.
	return hasSign(signs, suspension) && (reportsPause(live) || !hasSign(signs, failure))
}

// canStayPaused reports whether a pause may outlast a new generation, since a paused operator observes none. The pause
// of a workload is a step of its last rollout.
func canStayPaused(live *unstructured.Unstructured) bool {
	return !hasSwitch(live, false) && !kinds.IsWorkload(object.RefOf(live.Object))
}

var pauseWord = regexp.MustCompile(`(?i)^(reconcile|reconciliation)?(paused|suspended)$`)

// reportsPause reports whether a condition or a main field names a pause, in any generation.
func reportsPause(live *unstructured.Unstructured) bool {
	isPause := func(c Condition) bool {
		_, isGoal := goals[c.Type]
		if c.Status == "True" {
			return pauseWord.MatchString(c.Type)
		}
		return isGoal && pauseWord.MatchString(c.Reason)
	}
	namesPause := func(key string) bool { return pauseWord.MatchString(fields.TextAt(live.Object, "status", key)) }
	return slices.ContainsFunc(Conditions(live.Object), isPause) || slices.ContainsFunc(mainKeys, namesPause)
}
