package readiness

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// Operators share no convention for conditions, so this file reads the type, the status and the reason of each one.
// For example:
//
//	Ready=True                        success
//	Ready=False, reason Creating      progress: the reason decides
//	Ready=False, reason AuthFailed    failure
//	Ready=False, no reason            progress: the type decides, see goals
//	Accepted=False, no reason         failure
//	Degraded=True                     failure: the type has a meaning of its own
//	Degraded=False, reason Failed     nothing: the reason may be from an earlier failure
//	BackupFailed=True                 a minor failure: it describes only a part of the object

// goals are the conditions that a working object has. The value is the meaning of False, unless the reason
// has one. An object is often unavailable while it starts, but it is rarely refused only for a while.
var goals = map[string]meaning{
	"Ready":        progress,
	"Available":    progress,
	"Healthy":      progress,
	"Programmed":   progress,
	"Established":  progress,
	"Reconciled":   progress,
	"ResolvedRefs": progress,
	"Accepted":     failure,
	"Admitted":     failure,
	"Succeeded":    failure,
	"Synced":       failure,
	"Valid":        failure,
}

// mainStates are the other conditions that describe a whole object when they are True.
var mainStates = []string{
	"Degraded", "Failed", "Failure", "Error", "Invalid", "Rejected", "Conflicted", "NotReady", "ReconcileError", "ReconcileFailed",
	"Paused", "Suspended", "ReconciliationPaused",
}

func listConditionSigns(live *unstructured.Unstructured) (all []sign) {
	own := Conditions(live.Object)
	last := map[string]int{} // some operators keep a log, with the newest entry at the end
	for i, c := range own {
		last[c.Type] = i
	}
	isIdle := readReplicas(live) == 0
	for i, c := range append(own, listNestedConditions(live)...) {
		isOutdated := c.ObservedGeneration > 0 && c.ObservedGeneration < live.GetGeneration()
		isReplaced := i < len(own) && i != last[c.Type]
		if isOutdated || isReplaced || (isIdle && c.Type == "Available") {
			continue
		}
		s := readConditionSign(c)
		_, hasReady := last["Ready"]
		if c.Type == "Progressing" && !hasReady { // old Pods keep an object available
			s.isMinor = false
		}
		all = append(all, s)
	}
	return all
}

// listNestedConditions returns the conditions that routes, gateways and policies have for each of their peers.
func listNestedConditions(live *unstructured.Unstructured) (all []Condition) {
	for _, key := range []string{"parents", "listeners", "ancestors", "ingress"} {
		for _, item := range fields.MapsAt(fields.MapAt(live.Object, "status"), key) {
			all = append(all, Conditions(map[string]any{"status": item})...)
		}
	}
	return all
}

// readConditionSign decides as in the examples at the top of this file.
func readConditionSign(c Condition) sign {
	ifFalse, isGoal := goals[c.Type]
	ofType := readMeaning(c.Type)
	ofReason := readMeaning(c.Reason)
	s := sign{text: describeCondition(c), isMinor: !isGoal && !slices.Contains(mainStates, c.Type)}
	switch {
	case c.Status == "True" && ofType == progress:
		s.meaning = readProgress(c, ofReason)
	case c.Status == "True":
		s.meaning = ofType
	case c.Status == "", c.Status == "Unknown" && s.isMinor:
	case (isGoal || ofType == success) && ofReason > success: // Ready=False, reason AuthFailed
		s.meaning = ofReason
	case isGoal && c.Status == "False":
		s.meaning = ifFalse
	case isGoal, ofType == success && c.Type != "Active": // an idle object isn't active
		s.meaning = progress
	case ofType == progress && ofReason == failure: // Progressing=False, reason Failed: the work has stopped
		s.meaning = failure
	case c.Status == "False" && ofReason == failure && ofType != failure: // Degraded=False may keep its last reason
		s.meaning = failure
		s.isMinor = true
	}
	s.namesObstacle = hasObstacle(c)
	s.namesWork = namesWork(c.Reason)
	return s
}

// hasObstacle reports whether a condition that holds an object back says why, as in Ready=False with SourceNotReady.
func hasObstacle(c Condition) bool {
	isAboutWork := slices.ContainsFunc(splitWords(c.Reason), func(word string) bool { return lookUp(word) == progress })
	if isAboutWork || c.Text() == "" {
		return false
	}
	return c.Status == "False" || readMeaning(c.Reason) >= progress
}

// readProgress reads a condition such as Progressing. As in a Deployment, it may stay True after the work.
func readProgress(c Condition, ofReason meaning) meaning {
	if ofReason == success && c.Type != "NotReady" {
		return neutral
	}
	return max(progress, ofReason)
}

func describeCondition(c Condition) string {
	return joinTexts(strings.TrimSuffix(c.Type+"="+c.Status, "="), c.Text())
}
