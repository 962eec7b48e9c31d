package rules

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestJudgeWait(t *testing.T) {
	rules := func(text string) string {
		return "waitRules:\n- resourceMatchers: [apiVersionKindMatcher: {apiVersion: example.org/v1, kind: Widget}]\n" + text
	}
	conditions := rules(`  conditionMatchers:
  - {type: Ready, status: "True", success: true}
  - {type: Failed, status: "True", failure: true}
  - {type: Progressing, status: "True", unblockChanges: true}
`)
	patient := rules(`  conditionMatchers:
  - {type: Ready, status: "False", failure: true, timeout: 5m}
  - {type: Degraded, status: "True", failure: true, timeout: 1m}
  - {type: Ready, status: "True", success: true}
`)
	observed := rules(`  supportsObservedGeneration: true
  conditionMatchers: [{type: Ready, status: "True", success: true}]
`)
	perCondition := rules(`  conditionMatchers:
  - {type: Ready, status: "True", success: true, supportsObservedGeneration: true}
  - {type: Failed, status: "True", failure: true}
`)
	expressions := rules(`  cel: {ready: "self.status.phase == 'Up'", failed: "self.status.phase in ['Lost', 'Broken']"}
`)
	both := rules(`  cel: {ready: "self.status.phase == 'Up'"}
  conditionMatchers: [{type: Failed, status: "True", failure: true}, {type: Half, status: "True", unblockChanges: true}]
`)
	tests := map[string]struct {
		rules, status string
		want          readiness.Verdict
	}{
		"no conditions":               {conditions, "{}", readiness.Verdict{Reason: "the object has no condition that matches the rule"}},
		"other conditions":            {conditions, "{conditions: [{type: Ready, status: 'False'}, {type: X, status: 'True'}]}", readiness.Verdict{Reason: "the object has no condition that matches the rule"}},
		"ready":                       {conditions, "{conditions: [{type: Ready, status: 'True', reason: Done, message: all fine}]}", readiness.Verdict{State: readiness.Ready}},
		"failed":                      {conditions, "{conditions: [{type: Failed, status: 'True', reason: Broken}]}", readiness.Verdict{State: readiness.Failed, Reason: "Failed=True: Broken"}},
		"a failure overrides success": {conditions, "{conditions: [{type: Ready, status: 'True'}, {type: Failed, status: 'True'}]}", readiness.Verdict{State: readiness.Failed, Reason: "Failed=True"}},
		"dependants may start":        {conditions, "{conditions: [{type: Progressing, status: 'True', message: half}]}", readiness.Verdict{Unblock: true, Reason: "Progressing=True: half"}},
		"ready and unblocked":         {conditions, "{conditions: [{type: Progressing, status: 'True'}, {type: Ready, status: 'True'}]}", readiness.Verdict{State: readiness.Ready}},
		"invalid conditions":          {conditions, "{conditions: [text, {}, {type: 1}]}", readiness.Verdict{Reason: "the object has no condition that matches the rule"}},
		"conditions are text":         {conditions, "{conditions: x}", readiness.Verdict{Reason: "the object has no condition that matches the rule"}},

		"failing, within the timeout":                {patient, "{conditions: [{type: Ready, status: 'False', reason: Wait}]}", readiness.Verdict{EndsAfter: 5 * time.Minute, Condition: "Ready", Reason: "Ready=False: Wait"}},
		"the shorter time counts":                    {patient, "{conditions: [{type: Ready, status: 'False'}, {type: Degraded, status: 'True'}]}", readiness.Verdict{EndsAfter: time.Minute, Condition: "Degraded", Reason: "Degraded=True"}},
		"success overrides a failure with a timeout": {patient, "{conditions: [{type: Ready, status: 'True'}, {type: Degraded, status: 'True'}]}", readiness.Verdict{State: readiness.Ready}},

		"not observed":                         {observed, "{observedGeneration: 2, conditions: [{type: Ready, status: 'True'}]}", readiness.Verdict{Reason: "generation 3 is not observed yet"}},
		"never observed":                       {observed, "{conditions: [{type: Ready, status: 'True'}]}", readiness.Verdict{Reason: "generation 3 is not observed yet"}},
		"observed":                             {observed, "{observedGeneration: 3, conditions: [{type: Ready, status: 'True'}]}", readiness.Verdict{State: readiness.Ready}},
		"condition of an earlier generation":   {perCondition, "{conditions: [{type: Ready, status: 'True', observedGeneration: 2}]}", readiness.Verdict{Reason: "no condition has observed generation 3 yet"}},
		"condition of the current generation":  {perCondition, "{conditions: [{type: Ready, status: 'True', observedGeneration: 3}]}", readiness.Verdict{State: readiness.Ready}},
		"expression holds":                     {expressions, "{phase: Up}", readiness.Verdict{State: readiness.Ready}},
		"expression fails":                     {expressions, "{phase: Lost}", readiness.Verdict{State: readiness.Failed, Reason: "self.status.phase in ['Lost', 'Broken']"}},
		"neither expression holds":             {expressions, "{phase: Starting}", readiness.Verdict{Reason: "not true yet: self.status.phase == 'Up'"}},
		"expression on a missing field":        {expressions, "{}", readiness.Verdict{Reason: "waiting until self.status.phase == 'Up' can be evaluated: no such key: phase"}},
		"a condition overrides the expression": {both, "{phase: Up, conditions: [{type: Failed, status: 'True'}]}", readiness.Verdict{State: readiness.Failed, Reason: "Failed=True"}},
		"the expression decides":               {both, "{phase: Up, conditions: [{type: Half, status: 'False'}]}", readiness.Verdict{State: readiness.Ready}},
		"unblocked, but not ready":             {both, "{phase: Down, conditions: [{type: Half, status: 'True'}]}", readiness.Verdict{Unblock: true, Reason: "Half=True"}},

		"failure, any time": {perCondition, "{conditions: [{type: Failed, status: 'True', observedGeneration: 1}]}", readiness.Verdict{State: readiness.Failed, Reason: "Failed=True"}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			live := fixture.Body(t, "{apiVersion: example.org/v1, kind: Widget, metadata: {name: x, generation: 3}, status: "+test.status+"}")
			got, ok := judgeWait(ruleSet(t, test.rules).WaitRules, live)
			assert.True(t, ok)
			assert.Equal(t, test.want, got)
		})
	}
}

func TestJudgeWaitTakesTheFirstRuleThatMatches(t *testing.T) {
	c := ruleSet(t, `waitRules:
- {resourceMatchers: [kindNamespaceNameMatcher: {kind: Widget, name: other}], conditionMatchers: [{type: A, status: "True", success: true}]}
- {resourceMatchers: [apiGroupKindMatcher: {apiGroup: example.org, kind: Widget}], conditionMatchers: [{type: B, status: "True", failure: true}]}
- {resourceMatchers: [allMatcher: {}], conditionMatchers: [{type: C, status: "True", success: true}]}
`)
	live := fixture.Body(t, "{apiVersion: example.org/v1, kind: Widget, metadata: {name: x}, status: {conditions: [{type: B, status: 'True'}, {type: C, status: 'True'}]}}")
	got, ok := judgeWait(c.WaitRules, live)
	assert.True(t, ok)
	assert.Equal(t, readiness.Verdict{State: readiness.Failed, Reason: "B=True"}, got)

	_, ok = judgeWait(c.WaitRules[:2], fixture.Body(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: x}}"))
	assert.False(t, ok)
	_, ok = judgeWait(c.WaitRules, nil)
	assert.False(t, ok)
	_, ok = judgeWait(nil, live)
	assert.False(t, ok)
}
