package planner

import (
	"cmp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// ownersCase is a custom resource with its desired (d), last applied (a) and live (l) spec. owners maps
// managers to their fields in the spec. sent is the spec to send, if it isn't d.
type ownersCase struct {
	d, a, l, sent string
	owners        map[string]string
	want          []string
}

// check compares the object without a server. The list spec.items has an injection rule.
func (tt ownersCase) check(t *testing.T) {
	t.Helper()
	body := func(spec string) map[string]any {
		if spec == "" {
			return nil
		}
		return fixture.Body(t, "{apiVersion: example.com/v1, kind: Pool, metadata: {name: a}, spec: "+spec+"}")
	}
	owners := map[string]string{}
	for who, field := range tt.owners {
		owners[who] = `{"f:spec":{"f:` + field + `":{}}}`
	}
	policy := ManifestPolicy()
	policy.Rules = ruleSet(t, `injectionRules:
- {path: [spec, items], resourceMatchers: [allMatcher: {}]}
- {path: [spec, caBundle], resourceMatchers: [allMatcher: {}]}`)
	c := &comparison{policy: policy, procedure: ownProcedure{}, custom: true, desired: body(tt.d), applied: body(tt.a), live: body(tt.l), ownership: managed(t, owners)}
	w := &subject{Object: &plan.Object{Request: plan.Request{Send: body(tt.d)}}, comparison: c}
	require.NoError(t, runSteps(t.Context(), w, []step{phase([]objectRule{keepInjected, acceptRespelled}), keepLiveValues, compareWithLive}))
	got := decide(c)
	assert.Equal(t, tt.want, lines(got.shown))
	assert.Equal(t, body(cmp.Or(tt.sent, tt.d)), w.Request.Send)
	if _, isAlone := tt.owners["tazuna/Apply"]; got.op == plan.OpUpdate && !isAlone {
		assert.True(t, got.force, "the server would report a conflict")
	}
}

func TestChangeOfAFieldThatOthersShare(t *testing.T) {
	person := map[string]string{"kubectl-edit/Update": "x"}
	for name, tt := range map[string]ownersCase{
		"a person":             {d: "{x: 2}", a: "{x: 1}", l: "{x: 1}", owners: person, want: []string{"change .spec.x"}},
		"a person's new value": {d: "{x: 2}", a: "{x: 1}", l: "{x: 3}", owners: person, want: []string{"conflict .spec.x by kubectl-edit"}},
		"never applied":        {d: "{x: 2}", a: "{}", l: "{x: 1}", owners: person, want: []string{"conflict .spec.x by kubectl-edit"}},
		"a server-side apply": {
			d: "{x: 2}", a: "{x: 1}", l: "{x: 1}", owners: map[string]string{"kubectl/Apply": "x"}, want: []string{"conflict .spec.x by kubectl"},
		},
		"a person and a controller": {
			d: "{x: 2}", a: "{x: 1}", l: "{x: 1}", owners: map[string]string{"k9s/Update": "x", "operator/Apply": "x"},
			want: []string{"conflict .spec.x by k9s by operator"},
		},
		"a new item of a list": {d: "{x: [a, b]}", a: "{x: [a]}", l: "{x: [a]}", owners: person, want: []string{"change .spec.x[1]"}},
		"a person added a field to another item": {
			d: "{x: [b, {k: 1}]}", a: "{x: [a, {k: 1}]}", l: "{x: [a, {k: 1, more: 1}]}", owners: person,
			want: []string{"conflict .spec.x[0] by kubectl-edit"},
		},
	} {
		t.Run(name, tt.check)
	}
}

func TestRespelledValueIsNoDrift(t *testing.T) {
	operator := map[string]string{"operator/Update": "x"}
	for name, tt := range map[string]ownersCase{
		"a quantity":           {d: "{x: 1000}", a: "{x: 1000}", l: "{x: 1k}", sent: "{x: 1k}", owners: operator},
		"a duration":           {d: "{x: 1h}", a: "{x: 1h}", l: "{x: 1h0m0s}", sent: "{x: 1h0m0s}", owners: operator},
		"a new value":          {d: "{x: 2h}", a: "{x: 1h}", l: "{x: 1h0m0s}", owners: operator, want: []string{"change .spec.x"}},
		"a new spelling":       {d: "{x: 60m}", a: "{x: 1h}", l: "{x: 1h0m0s}", owners: operator, want: []string{"change .spec.x"}},
		"not canonical":        {d: "{x: 1h}", a: "{x: 1h}", l: "{x: 60m}", owners: operator, want: []string{"drift .spec.x by operator"}},
		"another value":        {d: "{x: 2h}", a: "{x: 1h}", l: "{x: 3h0m0s}", owners: operator, want: []string{"conflict .spec.x by operator"}},
		"beside a changed one": {d: "{x: [1h, b]}", a: "{x: [1h, a]}", l: "{x: [1h0m0s, a]}", sent: "{x: [1h0m0s, b]}", owners: operator, want: []string{"change .spec.x[1]"}},
		"by a person": {
			d: "{x: 1h}", a: "{x: 1h}", l: "{x: 1h0m0s}", owners: map[string]string{"kubectl-edit/Update": "x"}, want: []string{"drift .spec.x by kubectl-edit"},
		},
	} {
		t.Run(name, tt.check)
	}
}

func TestInjectedValuesStay(t *testing.T) {
	platform, us := map[string]string{"platform/Update": "items"}, map[string]string{"tazuna/Apply": "items"}
	injector := map[string]string{"injector/Update": "caBundle"}
	for name, tt := range map[string]ownersCase{
		"an item in front":    {d: "{items: [a]}", a: "{items: [a]}", l: "{items: [p, a]}", sent: "{items: [p, a]}", owners: platform},
		"our item changes":    {d: "{items: [b]}", a: "{items: [a]}", l: "{items: [a, p]}", sent: "{items: [b, p]}", owners: platform, want: []string{"change .spec.items[0]"}},
		"after our update":    {d: "{items: [b]}", a: "{items: [b]}", l: "{items: [b, p]}", sent: "{items: [b, p]}", owners: us},
		"the files adopt it":  {d: "{items: [a, p]}", a: "{items: [a]}", l: "{items: [a, p]}", owners: platform},
		"our list is removed": {d: "{}", a: "{items: [a]}", l: "{items: [p, a]}", sent: "{items: [p]}", owners: platform, want: []string{"change .spec.items[1]"}},
		"never in the files":  {d: "{}", a: "{}", l: "{items: [p]}", owners: platform},
		"our item has a default": {
			d: "{items: [{k: a}]}", a: "{items: [{k: a}]}", l: "{items: [{k: a, d: 1}, {k: p}]}", sent: "{items: [{k: a}, {k: p}]}", owners: platform,
		},
		"an unknown last apply": {d: "{items: [a]}", l: "{items: [a, old]}", owners: us, want: []string{"change .spec.items[1]"}},
		"an item of a person": {
			d: "{items: [a]}", a: "{items: [a]}", l: "{items: [a, p]}", owners: map[string]string{"kubectl-edit/Update": "items"},
			want: []string{"drift .spec.items[1] by kubectl-edit"},
		},
		"a list without a rule": {
			d: "{x: [a]}", a: "{x: [a]}", l: "{x: [a, p]}", owners: map[string]string{"platform/Update": "x"}, want: []string{"drift .spec.x[1] by platform"},
		},
		"a placeholder": {d: "{caBundle: Cg==}", a: "{caBundle: Cg==}", l: "{caBundle: cmVhbAo=}", sent: "{}", owners: injector},
		"a certificate": {
			d: "{caBundle: LS0tLS1CRUdJTiBD}", a: "{caBundle: LS0tLS1CRUdJTiBD}", l: "{caBundle: cmVhbAo=}", owners: injector,
			want: []string{"drift .spec.caBundle by injector"},
		},
	} {
		t.Run(name, tt.check)
	}
}

func TestOnlyRepeatsWithoutAnEffectAreDropped(t *testing.T) {
	for name, tt := range map[string]struct {
		container string
		want      []string
	}{
		"three values":           {"env: [{name: A, value: x}, {name: A, value: z}, {name: A}]", []string{"env[0]", "env[1]"}},
		"a reference in between": {`env: [{name: A, value: x}, {name: B, value: "$(A)"}, {name: A}]`, nil},
		"a reference afterwards": {`env: [{name: A, value: x}, {name: A}, {name: B, value: "$(A)"}]`, []string{"env[0]"}},
		"equal ports":            {"ports: [{containerPort: 80, protocol: TCP}, {containerPort: 80}]", []string{"ports[0]"}},
		"one port has a name":    {"ports: [{containerPort: 80, name: a}, {containerPort: 80}]", []string{"ports[1]"}},
		"two names":              {"ports: [{containerPort: 80, name: a}, {containerPort: 80, name: b}]", nil},
		"two protocols":          {"ports: [{containerPort: 80}, {containerPort: 80, protocol: UDP}]", nil},
	} {
		t.Run(name, func(t *testing.T) {
			const prefix = ".spec.initContainers[0]."
			var got []string
			for _, r := range removals(findRepeats(object.Ref{Kind: "Pod"}, fixture.Body(t, "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec: {initContainers: [{"+tt.container+"}]}"))) {
				got = append(got, r.Path.String()[len(prefix):])
			}
			assert.Equal(t, tt.want, got)
		})
	}
}
