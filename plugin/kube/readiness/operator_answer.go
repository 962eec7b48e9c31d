package readiness

import (
	"fmt"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// IsSilent reports whether no operator has written the status of a custom resource. Some definitions fill in
// conditions as defaults, and date them to 1970.
func IsSilent(live *unstructured.Unstructured) bool {
	status, isMap := live.Object["status"].(map[string]any)
	if !isMap {
		return live.Object["status"] == nil
	}
	for key, value := range status {
		list, isList := value.([]any)
		if !isList || (key != "conditions" && len(list) > 0) {
			return false
		}
	}
	for _, c := range fields.MapsAt(status, "conditions") {
		if !strings.HasPrefix(fields.TextAt(c, "lastTransitionTime"), "1970-") {
			return false
		}
	}
	return true
}

// HasAnswered reports whether an operator has reacted to a write. written is the server's answer to that write.
func HasAnswered(written, now *unstructured.Unstructured) bool {
	if IsSilent(now) {
		return false
	}
	return readObservedGeneration(now) == now.GetGeneration() ||
		!object.Equal(written.Object["status"], now.Object["status"])
}

// explainStaleStatus returns "" unless the status is about an earlier generation.
func explainStaleStatus(live *unstructured.Unstructured) string {
	seen := readObservedGeneration(live)
	if seen > 0 && seen < live.GetGeneration() {
		return fmt.Sprintf("its operator has seen generation %d of %d", seen, live.GetGeneration())
	}
	return staleCondition(live)
}

// readObservedGeneration returns 0 if the status names no generation. The newest condition counts, since
// operators don't renew all of them.
func readObservedGeneration(live *unstructured.Unstructured) int64 {
	// Some operators write the number as a string.
	seen, err := strconv.ParseInt(fmt.Sprint(object.Field(live.Object, "status", "observedGeneration")), 10, 64)
	if err == nil {
		return seen
	}
	var newest int64
	for _, c := range append(Conditions(live.Object), listNestedConditions(live)...) {
		newest = max(newest, c.ObservedGeneration)
	}
	return newest
}

// isCounterBehind also covers a counter of 0 or -1. Some operators keep it until their first success.
func isCounterBehind(live *unstructured.Unstructured) bool {
	seen, isNumber := object.Field(live.Object, "status", "observedGeneration").(int64)
	return (isNumber && seen < live.GetGeneration()) || explainStaleStatus(live) != ""
}

// QuoteCurrentGeneration returns the condition that best explains why the current generation isn't done, or "".
func QuoteCurrentGeneration(live *unstructured.Unstructured) string {
	var best sign
	for _, c := range append(Conditions(live.Object), listNestedConditions(live)...) {
		if c.ObservedGeneration == 0 || c.ObservedGeneration != live.GetGeneration() || c.Text() == "" {
			continue
		}
		s := readConditionSign(c)
		isExplanation := s.meaning >= progress || hasUnknownWords(c)
		if isExplanation && (best.text == "" || s.explainsMore(best)) {
			best = s
		}
	}
	return best.text
}

// hasUnknownWords reports whether a condition has a message, and neither its type nor its reason says that all is well.
func hasUnknownWords(c Condition) bool {
	_, isGoal := goals[c.Type]
	return c.Message != "" && !isGoal && readMeaning(c.Type) == neutral && readMeaning(c.Reason) != success
}
