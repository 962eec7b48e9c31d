package rules

import (
	"cmp"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/expression"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// judgeWait returns the verdict of the first rule that matches the object. ok is false if none
// matches.
func judgeWait(rules []WaitRule, live map[string]any) (verdict readiness.Verdict, ok bool) {
	for _, rule := range rules {
		if selectsAny(rule.Matchers, live) {
			return rule.judge(live), true
		}
	}
	return readiness.Verdict{}, false
}

// judge returns the verdict for an object that matches the rule.
func (r WaitRule) judge(live map[string]any) readiness.Verdict {
	status := fields.MapAt(live, "status")
	generation := fields.Get(fields.MapAt(live, "metadata"), "generation").V
	words := readiness.QuoteCurrentGeneration(&unstructured.Unstructured{Object: live})
	if r.ObservedGeneration && !object.Equal(generation, status["observedGeneration"]) {
		return readiness.Verdict{Reason: cmp.Or(words, fmt.Sprintf("generation %v is not observed yet", generation))}
	}
	verdict := r.judgeState(live, conditionJudge{
		generation:   generation,
		conditions:   fields.MapsAt(status, "conditions"),
		currentWords: words,
	})
	switch {
	case verdict.State == readiness.Failed || !isTrue(r.Paused, live):
		return verdict
	case verdict.State == readiness.Ready:
		return readiness.Verdict{State: readiness.Ready, Note: readiness.SuspendedNote, IsPaused: true}
	default:
		return readiness.Verdict{Reason: r.Paused.String(), IsPaused: true}
	}
}

// judgeState asks the failed expression, the conditions and the ready expression, until one decides.
func (r WaitRule) judgeState(live map[string]any, c conditionJudge) readiness.Verdict {
	if isTrue(r.Failed, live) {
		if r.FailedFor > 0 {
			return readiness.Verdict{Reason: r.Failed.String(), EndsAfter: r.FailedFor, Condition: r.Failed.String()}
		}
		return readiness.Verdict{State: readiness.Failed, Reason: r.Failed.String()}
	}
	if c.decide(r.Conditions) {
		return c.verdict()
	}
	ready, reason := r.isReady(live)
	if ready {
		return readiness.Verdict{State: readiness.Ready}
	}
	if c.out.Reason == "" {
		c.out.Reason = reason
	}
	return c.verdict()
}

// isTrue evaluates an expression, which may be nil. It is false while a field is missing.
func isTrue(c *expression.Condition, live map[string]any) bool {
	if c == nil {
		return false
	}
	holds, err := c.Holds(live)
	return err == nil && holds
}

// isReady evaluates the ready expression. If the object isn't ready, reason is the explanation; it
// is empty if there is no expression.
func (r WaitRule) isReady(live map[string]any) (ready bool, reason string) {
	if r.Ready == nil {
		return false, ""
	}
	switch ready, err := r.Ready.Holds(live); {
	case err != nil:
		return false, fmt.Sprintf("waiting until %s can be evaluated: %s", r.Ready, err)
	case ready:
		return true, ""
	default:
		return false, "not true yet: " + r.Ready.String()
	}
}

// conditionJudge checks the conditions of one object.
type conditionJudge struct {
	generation any
	conditions []map[string]any
	// currentWords are the operator's explanation of that generation, or "".
	currentWords string
	out          readiness.Verdict
	stale        bool
}

// decide checks all failures first, then successes, then conditions that unblock dependent objects.
// It reports whether one of them decided.
func (c *conditionJudge) decide(rules []WaitCondition) bool {
	for _, means := range []func(WaitCondition, map[string]any) bool{c.failure, c.success, c.unblock} {
		for _, rule := range rules {
			for _, have := range c.conditions {
				if c.holds(rule, have) && means(rule, have) {
					return true
				}
			}
		}
	}
	return false
}

// holds reports whether a condition of the object matches that of the rule and is up to date.
func (c *conditionJudge) holds(expected WaitCondition, have map[string]any) bool {
	if have["type"] != expected.Type || have["status"] != expected.Status {
		return false
	}
	if expected.ObservedGeneration && !object.Equal(have["observedGeneration"], c.generation) {
		c.stale = true
		return false
	}
	return true
}

// failure, success and unblock apply the meaning of a condition, and report whether it decides.
func (c *conditionJudge) failure(expected WaitCondition, have map[string]any) bool {
	switch {
	case !expected.Failure:
		return false
	case expected.Timeout == 0:
		c.out = readiness.Verdict{State: readiness.Failed, Reason: conditionText(have)}
		return true
	case c.out.EndsAfter == 0 || expected.Timeout < c.out.EndsAfter:
		c.out.EndsAfter = expected.Timeout
		c.out.Condition = expected.Type
		c.out.Reason = conditionText(have)
	}
	return false
}

func (c *conditionJudge) success(expected WaitCondition, _ map[string]any) bool {
	if expected.Success {
		c.out = readiness.Verdict{State: readiness.Ready}
	}
	return expected.Success
}

func (c *conditionJudge) unblock(expected WaitCondition, have map[string]any) bool {
	if expected.Unblock {
		c.out.Unblock = true
		if c.out.Reason == "" {
			c.out.Reason = conditionText(have)
		}
	}
	return expected.Unblock
}

// verdict returns the result. It has a reason unless the object is ready.
func (c *conditionJudge) verdict() readiness.Verdict {
	switch {
	case c.out.State == readiness.Ready, c.out.Reason != "":
	case c.stale:
		c.out.Reason = cmp.Or(c.currentWords, fmt.Sprintf("no condition has observed generation %v yet", c.generation))
	default:
		c.out.Reason = "the object has no condition that matches the rule"
	}
	return c.out
}

// conditionText returns a condition in one line, with the controller's message.
func conditionText(c map[string]any) string {
	text := fmt.Sprintf("%v=%v", c["type"], c["status"])
	reason := fields.TextAt(c, "reason")
	if reason != "" {
		text += ": " + reason
	}
	message := fields.TextAt(c, "message")
	if message != "" {
		text += ": " + message
	}
	return text
}
