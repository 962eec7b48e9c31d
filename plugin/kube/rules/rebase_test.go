package rules

import (
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// thingRule returns a rebase rule for all objects.
func thingRule(keys string) string {
	return "- {" + keys + ", resourceMatchers: [allMatcher: {}]}\n"
}

func TestRebase(t *testing.T) {
	const cp = "type: copy, sources: "
	tests := map[string]struct {
		rules         string // rebase rules, or a whole set that starts with a key
		d, l          string
		left, removed []string
	}{
		"no rules":                                   {d: "spec: {replicas: 1}", l: "spec: {replicas: 2}"},
		"files first, value in the files":            {rules: thingRule("path: [spec, replicas], " + cp + "[new, existing]"), d: "spec: {replicas: 1}", l: "spec: {replicas: 2}"},
		"files first, value only in the cluster":     {rules: thingRule("path: [spec, replicas], " + cp + "[new, existing]"), d: "spec: {}", l: "spec: {replicas: 2}", left: []string{".spec.replicas"}},
		"files first, no value":                      {rules: thingRule("path: [spec, replicas], " + cp + "[new, existing]"), d: "spec: {}", l: "spec: {}"},
		"cluster first":                              {rules: thingRule("path: [spec, replicas], " + cp + "[existing, new]"), d: "spec: {replicas: 1}", l: "spec: {replicas: 2}", left: []string{".spec.replicas"}},
		"cluster first, value only in the files":     {rules: thingRule("path: [spec, replicas], " + cp + "[existing, new]"), d: "spec: {replicas: 1}", l: "spec: {}"},
		"cluster first, equal values":                {rules: thingRule("path: [spec, replicas], " + cp + "[existing, new]"), d: "spec: {replicas: 1}", l: "spec: {replicas: 1}"},
		"cluster only, value only in the files":      {rules: thingRule("path: [spec, replicas], " + cp + "[existing]"), d: "spec: {replicas: 1}", l: "spec: {}"},
		"cluster only, parent missing in the files":  {rules: thingRule("path: [data, deep, x], " + cp + "[existing]"), d: "spec: {}", l: "data: {deep: {x: '1', z: '2'}}", left: []string{".data.deep.x"}},
		"files only":                                 {rules: thingRule("path: [spec, replicas], " + cp + "[new]"), d: "spec: {}", l: "spec: {replicas: 2}"},
		"null in the cluster":                        {rules: thingRule("path: [spec, replicas], " + cp + "[existing]"), d: "spec: {replicas: 1}", l: "spec: {replicas: null}", left: []string{".spec.replicas"}},
		"several paths":                              {rules: thingRule("paths: [[spec, replicas], [spec, paused]], " + cp + "[existing]"), d: "spec: {replicas: 1}", l: "spec: {replicas: 2, paused: true}", left: []string{".spec.replicas", ".spec.paused"}},
		"remove":                                     {rules: thingRule("path: [spec, replicas], type: remove"), d: "spec: {replicas: 1}", l: "spec: {replicas: 2}", removed: []string{".spec.replicas"}},
		"remove a missing field":                     {rules: thingRule("path: [spec, replicas], type: remove"), d: "spec: {}", l: "spec: {replicas: 2}"},
		"remove by regex":                            {rules: thingRule(`path: [data, {regex: "^x"}], type: remove`), d: "data: {xa: '1', b: '1'}", l: "data: {xc: '1'}", removed: []string{".data.xa"}},
		"copy by regex":                              {rules: thingRule(`path: [data, {regex: "^x"}], ` + cp + "[existing, new]"), d: "data: {xa: '1', b: '1'}", l: "data: {xc: '1', b: '2'}", left: []string{".data.xc"}},
		"no live object":                             {rules: thingRule("path: [spec, replicas], type: remove"), d: "spec: {replicas: 1}"},
		"other objects":                              {rules: "- {path: [spec, replicas], type: remove, resourceMatchers: [apiGroupKindMatcher: {apiGroup: apps, kind: Other}]}\n", d: "spec: {replicas: 1}", l: "spec: {replicas: 2}"},
		"removed, then copied":                       {rules: thingRule("path: [data], type: remove") + thingRule("path: [data], "+cp+"[existing]"), d: "data: {a: '1'}", l: "data: {b: '1'}", left: []string{".data"}},
		"removed, then copied from the files":        {rules: thingRule("path: [data], type: remove") + thingRule("path: [data], "+cp+"[new]"), d: "data: {a: '1'}", l: "data: {b: '1'}"},
		"copied, then removed":                       {rules: thingRule("path: [data], "+cp+"[existing]") + thingRule("path: [data], type: remove"), d: "data: {a: '1'}", l: "data: {b: '1'}", removed: []string{".data"}},
		"copied, except for a part":                  {rules: thingRule("path: [data], "+cp+"[existing]") + thingRule("path: [data, a], "+cp+"[new]"), d: "data: {a: '1', c: '1'}", l: "data: {a: '2', b: '2', c: '2'}", left: []string{".data.b", ".data.c"}},
		"copied, then a part removed":                {rules: thingRule("path: [data], "+cp+"[existing]") + thingRule("path: [data, a], type: remove"), d: "data: {a: '1'}", l: "data: {a: '2', b: '2'}", left: []string{".data.b"}, removed: []string{".data.a"}},
		"copied, then a part from the files":         {rules: thingRule("path: [data], "+cp+"[existing]") + thingRule("path: [data, a], "+cp+"[new]"), d: "data: {a: '1', c: '1'}", l: "data: {b: '2'}", left: []string{".data.b"}, removed: []string{".data.c"}},
		"a rule sees the result of the previous one": {rules: "- {path: [spec, paused], type: remove, resourceMatchers: [allMatcher: {}]}\n- {path: [spec, replicas], type: remove, resourceMatchers: [emptyFieldMatcher: {path: [spec, paused]}]}\n", d: "spec: {paused: true, replicas: 1}", l: "spec: {replicas: 2}", removed: []string{".spec.paused", ".spec.replicas"}},
		"rules of kapp for metadata":                 {rules: thingRule("path: [metadata], "+cp+"[existing]") + thingRule("path: [metadata, labels], type: remove") + thingRule("path: [metadata, labels], "+cp+"[new]"), d: "metadata: {name: x, labels: {a: '1'}}", l: "metadata: {name: x, labels: {b: '1'}, finalizers: [f]}", left: []string{".metadata.finalizers"}},
		"elements by key":                            {rules: thingRule("path: [spec, ports, {allIndexes: true}, nodePort], " + cp + "[existing, new]"), d: "spec: {ports: [{port: 2}, {port: 1, nodePort: 5}]}", l: "spec: {ports: [{port: 1, nodePort: 31}, {port: 2, nodePort: 32}]}", left: []string{`.spec.ports[port=2,protocol="TCP"].nodePort`, `.spec.ports[port=1,protocol="TCP"].nodePort`}},
		"elements only in the cluster":               {rules: thingRule("path: [spec, ports, {allIndexes: true}, nodePort], " + cp + "[existing, new]"), d: "spec: {ports: []}", l: "spec: {ports: [{port: 1, nodePort: 31}]}"},
		"atomic elements by position":                {rules: thingRule("path: [spec, ingress, {allIndexes: true}, protocol], " + cp + "[new, existing]"), d: "spec: {ingress: [{from: a}, {from: b}]}", l: "spec: {ingress: [{from: a, protocol: TCP}]}", left: []string{".spec.ingress[0].protocol"}},
		"map instead of a list":                      {rules: thingRule("path: [spec, {allIndexes: true}, a], " + cp + "[existing]"), d: "spec: {a: 1}", l: "spec: {a: 2}"},
		"list instead of a map":                      {rules: thingRule("path: [spec, args, a], type: remove"), d: "spec: {args: [a]}", l: "spec: {args: [a]}"},
		"excluded, value on both sides":              {rules: "diffAgainstExistingFieldExclusionRules:\n- {path: [data, a], resourceMatchers: [allMatcher: {}]}\n", d: "data: {a: '1'}", l: "data: {a: '2'}", left: []string{".data.a"}},
		"excluded, value only in the files":          {rules: "diffAgainstExistingFieldExclusionRules:\n- {path: [data, a], resourceMatchers: [allMatcher: {}]}\n", d: "data: {a: '1'}", l: "data: {}", removed: []string{".data.a"}},
		"excluded, value only in the cluster":        {rules: "diffAgainstExistingFieldExclusionRules:\n- {path: [data, a], resourceMatchers: [allMatcher: {}]}\n", d: "data: {}", l: "data: {a: '2'}", left: []string{".data.a"}},
		"excluded, no value":                         {rules: "diffAgainstExistingFieldExclusionRules:\n- {path: [data, a], resourceMatchers: [allMatcher: {}]}\n", d: "data: {}", l: "data: {}"},
		"excluded and copied":                        {rules: "diffAgainstExistingFieldExclusionRules:\n- {path: [data], resourceMatchers: [allMatcher: {}]}\nrebaseRules:\n" + thingRule("path: [data, a], "+cp+"[existing]"), d: "data: {a: '1'}", l: "data: {a: '2'}", left: []string{".data"}},
		"the identity can't change":                  {rules: thingRule("paths: [[apiVersion], [kind], [metadata, name], [metadata, namespace]], type: remove") + thingRule("path: [metadata], type: remove"), d: "metadata: {name: x, namespace: n1, labels: {a: b}}", l: "metadata: {name: x, namespace: n1}", removed: []string{".metadata.labels"}},
		"the identity can't be excluded":             {rules: "diffAgainstExistingFieldExclusionRules:\n- {path: [metadata], resourceMatchers: [allMatcher: {}]}\n- {path: [metadata, name], resourceMatchers: [allMatcher: {}]}\n", d: "data: {}", l: "data: {}"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			rules := test.rules
			if rules != "" && rules[0] == '-' {
				rules = "rebaseRules:\n" + rules
			}
			c := ruleSet(t, rules)
			desired, live := fixture.Thing(t, test.d), fixture.Thing(t, test.l)
			before := fixture.Thing(t, test.d)
			assert.Equal(t, test.left, texts(Rebase(c, fixture.Schema(t), desired, live).Left), "left")
			assert.Equal(t, test.removed, texts(Rebase(c, fixture.Schema(t), desired, live).Removed), "removed")
			assert.Equal(t, before, desired, "the arguments don't change")
		})
	}
	assert.Empty(t, Rebase(nil, nil, map[string]any{}, map[string]any{}))
}

func TestRuleAtReturnsTheDecidingRule(t *testing.T) {
	c := ruleSet(t, `rebaseRules:
- {path: [data], type: copy, sources: [existing], resourceMatchers: [allMatcher: {}]}
- {path: [data, a], type: copy, sources: [new], resourceMatchers: [allMatcher: {}]}
diffAgainstExistingFieldExclusionRules:
- {path: [spec, paused], resourceMatchers: [allMatcher: {}]}
diffAgainstLastAppliedFieldExclusionRules:
- {path: [status], resourceMatchers: [allMatcher: {}]}
- {path: [data, {regex: x}], resourceMatchers: [allMatcher: {}]}
`)
	d, l := fixture.Thing(t, "data: {a: '1', x: '1'}"), fixture.Thing(t, "data: {a: '2', b: '1'}\nspec: {paused: true}")
	r := Rebase(c, fixture.Schema(t), d, l)
	for path, want := range map[string]string{
		".data.a": "rebaseRules[1]", ".data.b": "rebaseRules[0]", ".data": "rebaseRules[1]",
		".spec.paused": "diffAgainstExistingFieldExclusionRules[0]", ".spec.replicas": "",
	} {
		by, ok := r.RuleAt(fields.Path(strings.Split(path[1:], ".")))
		assert.Equal(t, want, by.Rule, path)
		assert.Equal(t, want != "", ok)
	}
	for path, want := range map[string]string{
		".status": "diffAgainstLastAppliedFieldExclusionRules[0]", ".status.a.b": "diffAgainstLastAppliedFieldExclusionRules[0]",
		".data.x": "diffAgainstLastAppliedFieldExclusionRules[1]", ".data.a": "", ".data": "",
	} {
		exclusions := Exclusions(c, fixture.Schema(t), d, l)
		by, ok := exclusions.FirstAbove(fields.Path(strings.Split(path[1:], ".")))
		assert.Equal(t, want, by.Rule, path)
		assert.Equal(t, want != "", ok)
	}
	assert.Empty(t, ExcludedPaths(nil, nil, d))
}

func TestCopiedPaths(t *testing.T) {
	copied := func(sources, more string) []string {
		rules := "rebaseRules:\n- {path: [spec, replicas], type: copy, sources: " + sources + ", resourceMatchers: [allMatcher: {}]}\n" + more
		return texts(Rebase(ruleSet(t, rules), fixture.Schema(t), fixture.Thing(t, "spec: {replicas: 2}"), fixture.Thing(t, "spec: {replicas: 2}")).Copied)
	}
	assert.Equal(t, []string{".spec.replicas"}, copied("[existing, new]", ""))
	assert.Empty(t, copied("[new, existing]", ""), "the files decide")
	assert.Empty(t, copied("[existing, new]", "- {path: [spec, replicas], type: remove, resourceMatchers: [allMatcher: {}]}\n"), "a later rule decides")
}

// rebaseOf returns the desired object with the result of the rules, like a plan: fields left to the
// cluster get their live value, removed ones are deleted.
func rebaseOf(t testing.TB, rules, d, l string) map[string]any {
	t.Helper()
	desired, live := fixture.Thing(t, d), fixture.Thing(t, l)
	r := Rebase(ruleSet(t, rules), fixture.Schema(t), desired, live)
	for _, p := range r.Left {
		desired = fields.Set(desired, p, fields.Lookup(live, p).V)
	}
	for _, p := range r.Removed {
		desired = fields.Remove(desired, p)
	}
	return desired
}

// kapp ignores the matchers of both kinds of exclusions, and creates objects without the excluded
// fields.
func TestExclusionsApplyOnlyToMatchingObjects(t *testing.T) {
	c := ruleSet(t, `diffAgainstExistingFieldExclusionRules:
- path: [data]
  resourceMatchers:
  - apiVersionKindMatcher: {apiVersion: v1, kind: Secret}
diffAgainstLastAppliedFieldExclusionRules:
- path: [data, noise]
  resourceMatchers:
  - apiVersionKindMatcher: {apiVersion: v1, kind: Secret}
`)
	object := func(kind, data string) map[string]any {
		return fixture.Body(t, "{apiVersion: v1, kind: "+kind+", metadata: {name: cm}, data: "+data+"}")
	}
	one, two := object("ConfigMap", "{a: '1'}"), object("ConfigMap", "{a: '2', noise: x}")
	assert.Empty(t, Rebase(c, nil, two, one))
	assert.Empty(t, ExcludedPaths(c, nil, two, one))

	secret, changed := object("Secret", "{a: '1'}"), object("Secret", "{a: '2', noise: x}")
	assert.Equal(t, Rebased{}, Rebase(c, nil, secret, nil), "a Secret is created with its data")
	assert.Equal(t, []string{".data"}, texts(Rebase(c, nil, secret, changed).Left))
	assert.Equal(t, []string{".data.noise"}, texts(ExcludedPaths(c, nil, changed, secret)))
}

// kapp panics if a list element exists on one side only.
func TestRuleForAMissingElementDoesNothing(t *testing.T) {
	const rules = "rebaseRules:\n- {path: [spec, ports, {index: 1}, nodePort], type: copy, sources: [existing, new], resourceMatchers: [allMatcher: {}]}\n"
	one, two := "spec: {ports: [{port: 80, nodePort: 30080}]}", "spec: {ports: [{port: 80}, {port: 81}]}"
	require.Equal(t, fixture.Thing(t, two), rebaseOf(t, rules, two, one))
	require.Equal(t, fixture.Thing(t, one), rebaseOf(t, rules, one, two))
	require.Equal(t, fixture.Thing(t, "spec: {ports: [{port: 80}, {port: 81, nodePort: 30081}]}"),
		rebaseOf(t, rules, two, "spec: {ports: [{port: 80, nodePort: 30080}, {port: 81, nodePort: 30081}]}"))
	require.Empty(t, Rebase(ruleSet(t, rules), fixture.Schema(t), fixture.Thing(t, "spec: {}"), fixture.Thing(t, one)).Left)
}

// kapp compares list elements by position. A port that is inserted before the others gets their
// nodePort there.
func TestElementsArePairedByKey(t *testing.T) {
	const rules = "rebaseRules:\n- {path: [spec, ports, {allIndexes: true}, nodePort], type: copy, sources: [existing, new], resourceMatchers: [allMatcher: {}]}\n"
	live := "spec: {ports: [{name: one, port: 80, protocol: TCP, nodePort: 30080}, {name: two, port: 81, protocol: TCP, nodePort: 30081}]}"
	got := rebaseOf(t, rules, "spec: {ports: [{name: zero, port: 79}, {name: one, port: 80}, {name: two, port: 81}]}", live)
	require.Equal(t, fixture.Thing(t, "spec: {ports: [{name: zero, port: 79}, {name: one, port: 80, nodePort: 30080}, {name: two, port: 81, nodePort: 30081}]}"), got)
}

// The rules of an aggregated ClusterRole belong to its controller. Those of other ClusterRoles come
// from the files.
func TestDefaultRulesOfAggregatedRoles(t *testing.T) {
	role := func(aggregation, rules string) map[string]any {
		return fixture.Body(t, "{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: x}, aggregationRule: "+aggregation+", rules: "+rules+"}")
	}
	c := defaultRules(t)
	live := "[{verbs: [get], apiGroups: [''], resources: [pods]}]"
	assert.Equal(t, []string{".rules"}, texts(Rebase(c, nil, role("{clusterRoleSelectors: []}", "[]"), role("{clusterRoleSelectors: []}", live)).Left))
	assert.Empty(t, Rebase(c, nil, role("null", "[]"), role("null", live)).Left)
	assert.Empty(t, Rebase(c, nil, role("{}", "[]"), role("{}", live)).Left)
}

// Values that the cluster has chosen are kept if the files don't set them.
func TestDefaultRulesKeepClusterAssignedValues(t *testing.T) {
	for name, test := range map[string]struct {
		object, live string
		want         []string
	}{
		"cluster IP":                       {"{apiVersion: v1, kind: Service, metadata: {name: x}, spec: {}}", "spec: {clusterIP: 10.0.0.1, clusterIPs: [10.0.0.1], healthCheckNodePort: 3}", []string{".spec.clusterIP", ".spec.clusterIPs", ".spec.healthCheckNodePort"}},
		"own cluster IP":                   {"{apiVersion: v1, kind: Service, metadata: {name: x}, spec: {clusterIP: None}}", "spec: {clusterIP: 10.0.0.1}", nil},
		"volume":                           {"{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: x}, spec: {}}", "spec: {volumeName: v, volumeMode: Filesystem, storageClassName: s}", []string{".spec.storageClassName", ".spec.volumeMode", ".spec.volumeName"}},
		"node":                             {"{apiVersion: v1, kind: Pod, metadata: {name: x}, spec: {}}", "spec: {nodeName: n}", []string{".spec.nodeName"}},
		"CA of an API":                     {"{apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: x}, spec: {}}", "spec: {caBundle: YQ==}", []string{".spec.caBundle"}},
		"CA of conversion":                 {"{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: x}, spec: {}}", "spec: {conversion: {webhook: {clientConfig: {caBundle: YQ==}}}}", []string{".spec.conversion.webhook.clientConfig.caBundle"}},
		"CA of a webhook":                  {"{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {name: x}, webhooks: [{name: a, clientConfig: {}}]}", "webhooks: [{name: a, clientConfig: {caBundle: YQ==}}]", []string{".webhooks[0].clientConfig.caBundle"}},
		"revision":                         {"{apiVersion: apps/v1, kind: Deployment, metadata: {name: x}}", "metadata: {name: x, annotations: {deployment.kubernetes.io/revision: '2'}}", []string{`.metadata.annotations.deployment.kubernetes.io/revision`}},
		"a Secret that a controller fills": {"{apiVersion: v1, kind: Secret, metadata: {name: x, annotations: {secretgen.carvel.dev/image-pull-secret: ''}}, data: {.dockerconfigjson: e30K}}", "data: {.dockerconfigjson: YQ==}", []string{".data..dockerconfigjson"}},
		"any other Secret":                 {"{apiVersion: v1, kind: Secret, metadata: {name: x}, data: {.dockerconfigjson: e30K}}", "data: {.dockerconfigjson: YQ==}", nil},
	} {
		t.Run(name, func(t *testing.T) {
			desired := fixture.Body(t, test.object)
			live := fixture.Thing(t, test.live)
			live["apiVersion"], live["kind"] = desired["apiVersion"], desired["kind"]
			assert.Equal(t, test.want, texts(Rebase(defaultRules(t), nil, desired, live).Left))
		})
	}
}

func TestExcludedPaths(t *testing.T) {
	c := ruleSet(t, `diffAgainstLastAppliedFieldExclusionRules:
- {path: [status], resourceMatchers: [allMatcher: {}]}
- {path: [status, a], resourceMatchers: [allMatcher: {}]}
- {path: [spec, ports, {allIndexes: true}, nodePort], resourceMatchers: [allMatcher: {}]}
- {path: [data, {regex: "^x"}], resourceMatchers: [hasNamespaceMatcher: {}]}
`)
	d, l := fixture.Thing(t, "spec: {ports: [{port: 1}]}"), fixture.Thing(t, "spec: {ports: [{port: 1, nodePort: 3}]}\ndata: {xa: '1'}")
	want := []string{".status", `.spec.ports[port=1,protocol="TCP"].nodePort`}
	assert.Equal(t, want, texts(ExcludedPaths(c, fixture.Schema(t), d, nil, l)))
	assert.Equal(t, want, texts(ExcludedPaths(c, fixture.Schema(t), nil, l)))
	assert.Empty(t, ExcludedPaths(c, nil))
	assert.Empty(t, ExcludedPaths(nil, nil, d))
	assert.Equal(t, []string{".status"}, texts(ExcludedPaths(defaultRules(t), nil, d)))
}

func TestWorkOfAWildcardRuleGrowsLinearlyWithAList(t *testing.T) {
	c := ruleSet(t, `rebaseRules:
- {path: [list, {allIndexes: true}, x], type: copy, sources: [existing], resourceMatchers: [allMatcher: {}]}`)
	allocated := func(n int) uint64 {
		thing := func(x string) map[string]any {
			return map[string]any{"list": slices.Repeat([]any{map[string]any{"x": x}}, n)}
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		assert.Len(t, Rebase(c, nil, thing("desired"), thing("live")).Left, n)
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	assert.Less(t, allocated(4000), 6*allocated(1000))
}
