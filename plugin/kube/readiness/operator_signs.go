package readiness

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// sign is one statement in the status of a custom resource.
type sign struct {
	meaning meaning
	// text quotes the operator.
	text string
	// isMinor is set if the sign may be about a part of the object, or about its past.
	isMinor bool
	// namesObstacle is set if the sign says what is missing, and not only that the operator is at work.
	namesObstacle bool
	// namesWork is set if the operator says that it is at work.
	namesWork bool
}

// explainsMore reports whether a sign is a better quote than another one.
func (s sign) explainsMore(other sign) bool {
	if s.meaning != other.meaning {
		return s.meaning > other.meaning
	}
	return s.namesObstacle && !other.namesObstacle
}

// findSign returns the sign that keeps a custom resource from being ready. It is zero if there is none.
func findSign(live *unstructured.Unstructured) sign {
	stale := explainStaleStatus(live)
	if stale != "" {
		return sign{meaning: progress, text: stale}
	}
	all := listSigns(live)
	major := slice.Filter(all, func(s sign) bool { return !s.isMinor })
	if found := findWorst(major); found.meaning != neutral || hasSign(major, success) {
		if found.meaning == failure && isAtWork(live) {
			found.meaning = progress
		}
		return found
	}
	found := findWorst(all)
	if found.meaning == failure { // too uncertain to fail a run
		found.meaning = progress
	}
	return found
}

// ReportsFailure reports whether the operator of a custom resource calls it failed. A run may still wait for it.
func ReportsFailure(live *unstructured.Unstructured) bool {
	return !kinds.IsBuiltIn(live.GroupVersionKind().Group) && findSign(live).meaning == failure
}

func findWorst(all []sign) (worst sign) {
	for _, s := range all {
		if s.meaning >= progress && s.explainsMore(worst) {
			worst = s
		}
	}
	return worst
}

func hasSign(all []sign, wanted meaning) bool {
	return slices.ContainsFunc(all, func(s sign) bool { return s.meaning == wanted && !s.isMinor })
}

// reportsWork reports whether the status says of the whole object that its operator is at work.
func reportsWork(live *unstructured.Unstructured) bool {
	return slices.ContainsFunc(listSigns(live), func(s sign) bool { return s.namesWork && s.meaning == progress && !s.isMinor })
}

// isAtWork reports whether the operator says that it is still under way. Many call an object degraded meanwhile.
func isAtWork(live *unstructured.Unstructured) bool {
	phase := readMeaning(fields.TextAt(live.Object, "status", "phase"))
	return phase == progress ||
		(phase != failure && readConditionSign(FindCondition(live.Object, "Progressing")).meaning == progress)
}

func listSigns(live *unstructured.Unstructured) []sign {
	if text, isText := live.Object["status"].(string); isText {
		return []sign{{meaning: readMeaning(text), text: "status " + text, namesWork: namesWork(text)}}
	}
	return slices.Concat(listConditionSigns(live), listFieldSigns(fields.MapAt(live.Object, "status"), "", 0), listCountSigns(live))
}

var (
	// mainKeys hold the state of a whole object.
	mainKeys = []string{"phase", "state", "health", "status"}
	// partKey matches the keys for other states, such as clusterStatus.
	partKey  = regexp.MustCompile(`(Phase|State|Health|Status)$`)
	errorKey = regexp.MustCompile(`^(error|(err|error|failure)(Msg|Message|Description))$`)
	// pastKey matches the keys that aren't about the present.
	pastKey = regexp.MustCompile(`(?i)^(last|prev|desired|target|history)`)
)

// maxStatusDepth limits the search for fields. Some operators keep a state for each of their instances.
const maxStatusDepth = 2

// listFieldSigns reads a mapping of the status. path is its place, and ends with a dot unless it is empty.
func listFieldSigns(status map[string]any, path string, depth int) (all []sign) {
	for _, key := range fields.SortedKeys(status) {
		inner, isMap := status[key].(map[string]any)
		switch {
		case pastKey.MatchString(key):
		case errorKey.MatchString(key):
			message := cmp.Or(fields.TextAt(status, key), readMessage(inner))
			if message != "" {
				all = append(all, sign{meaning: failure, text: path + key + ": " + message, isMinor: true})
			}
		case isMap && depth < maxStatusDepth:
			all = append(all, listFieldSigns(inner, path+key+".", depth+1)...)
		case !isMap:
			all = append(all, readFieldSign(status, path, key))
		}
	}
	return all
}

func readFieldSign(status map[string]any, path, key string) sign {
	isMain := slices.Contains(mainKeys, key)
	isFlag := slices.Contains([]string{"ready", "readyToUse", "healthy", "available", "synced"}, key)
	s := sign{isMinor: (path != "" && path != "health.") || (!isMain && !isFlag)}
	value := status[key]
	switch {
	case isFlag && value == true:
		s.meaning = success
	case isFlag && value == false:
		s.meaning = progress
	case isMain || partKey.MatchString(key):
		s.meaning = readMeaning(fields.TextAt(status, key))
		s.namesWork = namesWork(fields.TextAt(status, key))
	default:
		return sign{}
	}
	s.text = joinTexts(fmt.Sprintf("%s%s %v", path, key, status[key]), readMessage(status))
	return s
}

func readMessage(status map[string]any) string {
	for _, key := range []string{"message", "errorMessage", "failureMessage", "error", "phaseReason", "reason"} {
		text := fields.TextAt(status, key)
		if text != "" {
			return text
		}
	}
	return ""
}

// listCountSigns compares the counts of an object that runs Pods. A missing count says nothing.
func listCountSigns(live *unstructured.Unstructured) (all []sign) {
	desired, _ := fields.MapAt(live.Object, "spec")["replicas"].(int64)
	for _, key := range []string{"readyReplicas", "availableReplicas"} {
		count, isKnown := fields.MapAt(live.Object, "status")[key].(int64)
		if isKnown && count < desired {
			all = append(all, sign{
				meaning: progress,
				text:    fmt.Sprintf("%s %d of %d", key, count, desired),
				isMinor: true,
			})
		}
	}
	return all
}

// describeState quotes the most telling part of a status that isn't ready. The result may be empty.
func describeState(live *unstructured.Unstructured) string {
	status := fields.MapAt(live.Object, "status")
	message := readMessage(status)
	if message != "" && status["phase"] == "Paused" { // Verdict.Describe names the pause
		return message
	}
	for _, key := range mainKeys {
		s := readFieldSign(status, "", key)
		if s.meaning != success && fields.TextAt(status, key) != "" {
			return s.text
		}
	}
	worst := findWorst(listSigns(live))
	if worst.text != "" {
		return worst.text
	}
	for _, c := range Conditions(live.Object) {
		if readConditionSign(c).meaning != success && c.Text() != "" {
			return describeCondition(c)
		}
	}
	return readMessage(status)
}
