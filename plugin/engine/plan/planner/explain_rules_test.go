package planner

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestHiddenDifferencesNameTheirRule(t *testing.T) {
	set := ruleSet(t, `
rebaseRules:
- {path: [data, left], type: copy, sources: [existing, new], resourceMatchers: [{allMatcher: {}}]}
- {path: [data, gone], type: remove, resourceMatchers: [{allMatcher: {}}]}
- {path: [data, same], type: copy, sources: [existing, new], resourceMatchers: [{allMatcher: {}}]}
diffAgainstLastAppliedFieldExclusionRules:
- {path: [data, judged], resourceMatchers: [{allMatcher: {}}]}
`)
	files := fixture.Body(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {left: mine, gone: mine, same: x, judged: mine, other: mine}}")
	live := fixture.Body(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {left: theirs, same: x, judged: theirs, other: theirs}}")
	e := &comparison{
		files: files, desired: files, live: live, byRules: rules.Rebase(set, nil, files, live),
		policy: Policy{Rules: set}, excluded: rules.ExcludedPaths(set, nil, files, nil, live),
	}
	got := map[string]string{}
	for _, d := range e.hiddenByRules() {
		assert.Equal(t, plan.VerdictLeft, d.Verdict)
		got[d.Path] = d.Because
	}
	assert.Contains(t, got[".data.left"], "left to the cluster by ")
	assert.Contains(t, got[".data.left"], "rebaseRules[0]")
	assert.Contains(t, got[".data.gone"], "removed from the desired object by ")
	assert.Contains(t, got[".data.gone"], "rebaseRules[1]")
	assert.Contains(t, got[".data.judged"], "diffAgainstLastAppliedFieldExclusionRules[0]")
	assert.Len(t, got, 3, "equal values and fields without a rule aren't hidden")
	assert.Empty(t, e.decidedBy(fieldpath.MakePathOrDie("data", "other")))
}
