package rules

import (
	"fmt"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules/expression"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/yamlio"
)

// WaitRule defines when an object is ready.
type WaitRule struct {
	At       Place
	Matchers []ResourceMatcher
	// Conditions that mean a failure are checked first. The list may be empty if there is an
	// expression.
	Conditions []WaitCondition
	// Failed and Ready are optional expressions over the whole object. Failed is checked before the
	// conditions, and Ready after them. kapp doesn't have them.
	Failed, Ready *expression.Condition
	// ObservedGeneration requires that status.observedGeneration equals metadata.generation before
	// anything else is checked.
	ObservedGeneration bool
}

// WaitCondition defines the meaning of a condition in an object's status.
type WaitCondition struct {
	Type, Status string
	// At least one of these is set, but never both Failure and Success. Unblock allows dependent
	// objects to start while the run still waits for this one.
	Failure, Success, Unblock bool
	// ObservedGeneration requires that the condition's own observedGeneration equals
	// metadata.generation.
	ObservedGeneration bool
	// Timeout is how long a Failure condition must last before the object has failed; 0 means that
	// it fails immediately.
	Timeout time.Duration
}

func (r *reader) waitRule(n *yamlio.Node, at string) WaitRule {
	rule := WaitRule{At: r.place(n, at)}
	r.strict(n, at, []yamlio.Field{
		r.matchersField(&rule.Matchers),
		{Key: "conditionMatchers", Read: each(r, &rule.Conditions, r.waitCondition)},
		{Key: "supportsObservedGeneration", Read: func(v *yamlio.Node, at string) { rule.ObservedGeneration = r.Bool(v, at) }},
		{Key: "cel", Read: func(v *yamlio.Node, at string) { r.waitExpressions(v, at, &rule) }},
		{Key: "ytt", Read: func(v *yamlio.Node, at string) {
			r.Found(v, at, "ytt functions are not supported: name conditions with conditionMatchers, or write an expression under cel")
		}},
	}, func() []string {
		return append(absent("resourceMatchers", len(rule.Matchers) == 0),
			absent("conditionMatchers", len(rule.Conditions) == 0 && rule.Ready == nil && rule.Failed == nil)...)
	})
	return rule
}

// waitExpressions reads the CEL expressions of a rule.
func (r *reader) waitExpressions(n *yamlio.Node, at string, rule *WaitRule) {
	r.strict(n, at, []yamlio.Field{
		{Key: "ready", Read: func(v *yamlio.Node, at string) { rule.Ready = r.expression(v, at) }},
		{Key: "failed", Read: func(v *yamlio.Node, at string) { rule.Failed = r.expression(v, at) }},
	}, func() []string { return absent("ready", rule.Ready == nil && rule.Failed == nil) })
}

func (r *reader) expression(n *yamlio.Node, at string) *expression.Condition {
	text := r.Text(n, at)
	if text == "" {
		return nil
	}
	c, err := expression.Compile(text)
	if err != nil {
		r.Found(n, at, "%s", err)
	}
	return c
}

func (r *reader) waitCondition(n *yamlio.Node, at string) WaitCondition {
	var c WaitCondition
	before := r.Findings()
	r.strict(n, at, []yamlio.Field{
		{Key: "type", Read: func(v *yamlio.Node, at string) { c.Type = r.Text(v, at) }},
		{Key: "status", Read: func(v *yamlio.Node, at string) { c.Status = r.conditionStatus(v, at) }},
		{Key: "failure", Read: func(v *yamlio.Node, at string) { c.Failure = r.Bool(v, at) }},
		{Key: "success", Read: func(v *yamlio.Node, at string) { c.Success = r.Bool(v, at) }},
		{Key: "unblockChanges", Read: func(v *yamlio.Node, at string) { c.Unblock = r.Bool(v, at) }},
		{Key: "supportsObservedGeneration", Read: func(v *yamlio.Node, at string) { c.ObservedGeneration = r.Bool(v, at) }},
		{Key: "timeout", Read: func(v *yamlio.Node, at string) { c.Timeout = r.duration(v, at) }},
	}, func() []string {
		return append(absent("type", c.Type == ""), absent("status", c.Status == "")...)
	})
	if r.Findings() > before {
		return c
	}
	switch {
	case c.Failure && c.Success:
		r.Found(n, at, "failure and success are mutually exclusive")
	case !c.Failure && !c.Success && !c.Unblock:
		r.Found(n, at, "the condition has no meaning: wanted failure, success or unblockChanges")
	case c.Timeout > 0 && !c.Failure:
		r.Found(n, yamlio.Join(at, "timeout"), "timeout needs failure: true, because it sets how long the failure must last")
	}
	return c
}

// conditionStatus reads the status of a condition. It must be text, but an unquoted True is a
// boolean in YAML.
func (r *reader) conditionStatus(n *yamlio.Node, at string) string {
	if value, ok := yamlio.BoolWord(n.Value); ok && n.Kind == yamlio.ScalarNode {
		if yamlio.IsText(n) {
			return n.Value
		}
		text := "False"
		if value {
			text = "True"
		}
		r.Found(n, at, "wanted text, found the boolean word %s: write %q", n.Value, text)
		return ""
	}
	return r.Text(n, at)
}

func (r *reader) duration(n *yamlio.Node, at string) time.Duration {
	text := r.Text(n, at)
	d, err := time.ParseDuration(text)
	if text != "" && (err != nil || d <= 0) {
		r.Found(n, at, "wanted a duration such as 30s or 5m, found %q", text)
		return 0
	}
	return d
}

func encodeWaitRule(r WaitRule) node {
	conditions := listOf(r.Conditions, func(c WaitCondition) node {
		n := mappingNode().
			text("type", c.Type).
			text("status", c.Status).
			truth("failure", c.Failure).
			truth("success", c.Success).
			truth("unblockChanges", c.Unblock).
			truth("supportsObservedGeneration", c.ObservedGeneration)
		if c.Timeout > 0 {
			n.text("timeout", c.Timeout.String())
		}
		return n
	})
	out := mappingNode().truth("supportsObservedGeneration", r.ObservedGeneration)
	if len(r.Conditions) > 0 {
		out.add("conditionMatchers", conditions)
	}
	if r.Ready != nil || r.Failed != nil {
		cel := mappingNode()
		if r.Ready != nil {
			cel.text("ready", r.Ready.String())
		}
		if r.Failed != nil {
			cel.text("failed", r.Failed.String())
		}
		out.add("cel", cel)
	}
	return out.add("resourceMatchers", matcherNodes(r.Matchers))
}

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

// judge returns the verdict for an object that matches the rule. The first of these decides: the
// failed expression, the conditions, the ready expression.
func (r WaitRule) judge(live map[string]any) readiness.Verdict {
	status, generation := fields.MapAt(live, "status"), fields.Get(fields.MapAt(live, "metadata"), "generation").V
	if r.ObservedGeneration && !object.Equal(generation, status["observedGeneration"]) {
		return readiness.Verdict{Reason: fmt.Sprintf("generation %v is not observed yet", generation)}
	}
	if r.hasFailed(live) {
		return readiness.Verdict{State: readiness.Failed, Reason: r.Failed.String()}
	}
	c := conditionJudge{generation: generation, conditions: fields.MapsAt(status, "conditions")}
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

// hasFailed evaluates the failed expression. A field that is still missing doesn't count as a
// failure.
func (r WaitRule) hasFailed(live map[string]any) bool {
	if r.Failed == nil {
		return false
	}
	failed, err := r.Failed.Holds(live)
	return err == nil && failed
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
	out        readiness.Verdict
	stale      bool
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
		c.out.EndsAfter, c.out.Condition, c.out.Reason = expected.Timeout, expected.Type, conditionText(have)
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
		c.out.Reason = fmt.Sprintf("no condition has observed generation %v yet", c.generation)
	default:
		c.out.Reason = "the object has no condition that matches the rule"
	}
	return c.out
}

// conditionText returns a condition in one line, with the controller's message.
func conditionText(c map[string]any) string {
	text := fmt.Sprintf("%v=%v", c["type"], c["status"])
	if reason := fields.TextAt(c, "reason"); reason != "" {
		text += ": " + reason
	}
	if message := fields.TextAt(c, "message"); message != "" {
		text += ": " + message
	}
	return text
}
