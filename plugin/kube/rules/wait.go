package rules

import (
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/expression"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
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
	// FailedFor is how long Failed must hold; 0 means that the object fails immediately.
	FailedFor time.Duration
	// Paused is an optional expression for an object that waits for a person.
	Paused *expression.Condition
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
	r.strict(n, at, r.waitFields(&rule), func() []string {
		return append(absent("resourceMatchers", len(rule.Matchers) == 0),
			absent("conditionMatchers", len(rule.Conditions) == 0 && rule.Ready == nil && rule.Failed == nil)...)
	})
	return rule
}

func (r *reader) waitFields(rule *WaitRule) []yamlio.Field {
	return []yamlio.Field{
		r.matchersField(&rule.Matchers),
		{Key: "conditionMatchers", Read: each(r, &rule.Conditions, r.waitCondition)},
		{Key: "supportsObservedGeneration", Read: func(v *yamlio.Node, at string) { rule.ObservedGeneration = r.Bool(v, at) }},
		{Key: "cel", Read: func(v *yamlio.Node, at string) { r.waitExpressions(v, at, rule) }},
		{Key: "ytt", Read: func(v *yamlio.Node, at string) {
			r.Found(v, at, "ytt functions are not supported: name conditions with conditionMatchers, or write an expression under cel")
		}},
	}
}

// waitExpressions reads the CEL expressions of a rule.
func (r *reader) waitExpressions(n *yamlio.Node, at string, rule *WaitRule) {
	r.strict(n, at, []yamlio.Field{
		{Key: "ready", Read: func(v *yamlio.Node, at string) { rule.Ready = r.expression(v, at) }},
		{Key: "failed", Read: func(v *yamlio.Node, at string) { rule.Failed = r.expression(v, at) }},
		{Key: "timeout", Read: func(v *yamlio.Node, at string) { rule.FailedFor = r.duration(v, at) }},
		{Key: "paused", Read: func(v *yamlio.Node, at string) { rule.Paused = r.expression(v, at) }},
	}, func() []string {
		return append(absent("ready", !rule.hasExpression()), absent("failed", rule.FailedFor > 0 && rule.Failed == nil)...)
	})
}

func (r WaitRule) hasExpression() bool {
	return r.Ready != nil || r.Failed != nil || r.Paused != nil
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
	value, ok := yamlio.BoolWord(n.Value)
	if ok && n.Kind == yamlio.ScalarNode {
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
	conditions := encodeList(r.Conditions, func(c WaitCondition) node {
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
	if r.hasExpression() {
		cel := mappingNode()
		if r.Ready != nil {
			cel.text("ready", r.Ready.String())
		}
		if r.Failed != nil {
			cel.text("failed", r.Failed.String())
		}
		if r.FailedFor > 0 {
			cel.text("timeout", r.FailedFor.String())
		}
		if r.Paused != nil {
			cel.text("paused", r.Paused.String())
		}
		out.add("cel", cel)
	}
	return out.add("resourceMatchers", matcherNodes(r.Matchers))
}
