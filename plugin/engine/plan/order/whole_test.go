package order

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const laterConfig = `
{apiVersion: v1, kind: ConfigMap, metadata: {name: late, namespace: x, annotations: {kapp.k14s.io/change-rule: upsert after upserting demo.example/job}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: early, namespace: x}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: j, namespace: x, annotations: {kapp.k14s.io/change-group: demo.example/job}}, spec: {template: {spec: {containers: [{name: c%s}]}}}}
`

// The user's rules override preferred edges. The rest of the built-in order stays.
func TestChangeRulesOverridePreferredOrder(t *testing.T) {
	objects := orderInput(t, fmt.Sprintf(laterConfig, ""))
	g, err := New(objects, nil)
	require.NoError(t, err)
	var got []string
	for _, i := range g.Sequence {
		got = append(got, objects[i].Ref.Name)
	}
	assert.Equal(t, []string{"early", "j", "late"}, got)
	assert.Contains(t, edgesOf(g, objects, "Job j"), "configuration of namespace x")
	assert.Equal(t, []string{"ConfigMap early"}, groupEdges(g, objects, "configuration of namespace x"))
}

// Edges to objects that Pods need are required. A rule that contradicts them creates a cycle.
func TestChangeRulesDoNotOverrideRequiredOrder(t *testing.T) {
	_, err := New(orderInput(t, fmt.Sprintf(laterConfig, ", envFrom: [{configMapRef: {name: late}}]")), nil)
	var cycle *CycleError
	require.ErrorAs(t, err, &cycle)
	assert.Equal(t, []string{
		"ConfigMap x/late", "group demo.example/job", "Job.batch x/j",
	}, cycle.Members, "the error names only the objects and rules of the cycle")
	assert.ErrorContains(t, err, "its Pods need it")
}

// contradicting returns many objects with conflicting rules. Some rules are dropped together.
func contradicting(n int) []*Object {
	objects := manyObjects(n)
	for i, o := range objects {
		meta, _ := o.Body["metadata"].(map[string]any)
		meta["labels"] = map[string]any{"half": fmt.Sprint(i % 2)}
	}
	return objects
}

const contradiction = `changeGroupBindings:
- {name: all, resourceMatchers: [allMatcher: {}]}
- {name: maps, resourceMatchers: [apiGroupKindMatcher: {apiGroup: "", kind: ConfigMap}]}
changeRuleBindings:
- {rules: [upsert after upserting maps], ignoreIfCyclical: true, resourceMatchers: [allMatcher: {}]}
- {rules: [upsert after upserting all], ignoreIfCyclical: true, resourceMatchers: [allMatcher: {}]}
`

func TestOrderOfContradictingRules(t *testing.T) {
	c := defaultRules(t).With(*ruleSet(t, contradiction))
	g, err := New(contradicting(3000), &c)
	require.NoError(t, err)
	assert.Len(t, g.Sequence, 3000)
}

// BenchmarkOrderWhole3150 orders a mixed set with the built-in order and
// kapp's default rules. Budget: 0.2 s.
func BenchmarkOrderWhole3150(b *testing.B) {
	objects, c := manyObjects(3150), defaultRules(b)
	b.ReportAllocs()
	for b.Loop() {
		if _, err := New(objects, c); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkOrderContradicting3150 is the worst case of optional rules.
func BenchmarkOrderContradicting3150(b *testing.B) {
	objects := contradicting(3150)
	c := defaultRules(b).With(*ruleSet(b, contradiction))
	b.ReportAllocs()
	for b.Loop() {
		if _, err := New(objects, &c); err != nil {
			b.Fatal(err)
		}
	}
}
