package plan

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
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
	e := evidence{
		files: files, desired: files, live: live, byRules: rules.Rebase(set, nil, files, live),
		policy: Policy{Rules: set}, excluded: rules.ExcludedPaths(set, nil, files, nil, live),
	}
	got := map[string]string{}
	for _, d := range e.hiddenByRules() {
		assert.Equal(t, VerdictLeft, d.Verdict)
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

// The order of elements doesn't affect their content. An empty value that the server drops doesn't
// count as a change just because its neighbours moved.
func TestReorderingDoesNotChangeValues(t *testing.T) {
	list := fieldpath.MakePathOrDie("spec", "env")
	value := fieldpath.MakePathOrDie("spec", "env", fieldpath.KeyByFields("name", "a"), "value")
	assert.False(t, relatedToAny(compare.Finding{Path: value}, []compare.Finding{{Path: list, Order: true}}))
	assert.False(t, relatedToAny(compare.Finding{Path: list, Order: true}, []compare.Finding{{Path: value}}))
	assert.True(t, relatedToAny(compare.Finding{Path: list, Order: true}, []compare.Finding{{Path: list, Order: true}}))
	assert.True(t, relatedToAny(compare.Finding{Path: value}, []compare.Finding{{Path: list}}))
}

func TestZeroScalarsAreGuesses(t *testing.T) {
	files := map[string]any{"a": "", "b": false, "c": int64(0), "d": "x", "e": true}
	guessed := map[string]bool{}
	for _, f := range compare.Bodies(files, nil, map[string]any{}, nil, false, nil).Findings {
		guessed[f.Path.String()] = f.Guessed
	}
	require.Equal(t, map[string]bool{".a": true, ".b": true, ".c": true, ".d": false, ".e": false}, guessed)
	for _, f := range compare.Bodies(files, nil, map[string]any{}, nil, true, nil).Findings {
		require.False(t, f.Guessed, "custom resources keep zero values: %s", f.Path)
	}
}

func TestNewValuesShowOnlyFieldsInTheFiles(t *testing.T) {
	files := fixture.Thing(t, "spec: {tasks: {new: {run: x, list: [{a: 1}]}}}")
	result := fixture.Thing(t, "spec: {tasks: {new: {run: x, mode: default, list: [{a: 1, b: default}]}, added: {by: webhook}}}")
	live := fixture.Thing(t, "spec: {tasks: {}}")
	before, after := compare.Sides(live, result, files, nil, nil, true)
	require.Equal(t, live, before)
	require.Equal(t, fixture.Thing(t, "spec: {tasks: {new: {run: x, list: [{a: 1}]}, added: {by: webhook}}}"), after)
}
