package rules

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestWithAdditionalLabels(t *testing.T) {
	c := ruleSet(t, "additionalLabels: {team: blue, cost: '1'}\n")
	in := fixture.Body(t, "{apiVersion: apps/v1, kind: Deployment, metadata: {name: x, labels: {team: red, a: b}}, spec: {template: {metadata: {labels: {a: b}}}}}")
	before := fixture.Body(t, "{apiVersion: apps/v1, kind: Deployment, metadata: {name: x, labels: {team: red, a: b}}, spec: {template: {metadata: {labels: {a: b}}}}}")
	out := withAdditionalLabels(c, in)
	assert.Equal(t, map[string]any{"team": "blue", "cost": "1", "a": "b"}, fields.MapAt(out, "metadata", "labels"))
	assert.Equal(t, map[string]any{"a": "b"}, fields.MapAt(out, "spec", "template", "metadata", "labels"), "labels of Pods don't change")
	assert.Equal(t, before, in)
	objects := []object.Object{{Body: in}}
	assert.Equal(t, objects, WithAdditionalLabels(nil, objects))
	assert.Equal(t, objects, WithAdditionalLabels(ruleSet(t, ""), objects))
	assert.Equal(t, out, WithAdditionalLabels(c, objects)[0].Body)
}

// kapp doesn't report rules for kinds or groups without objects.
func TestUnmatchedRulesCauseWarnings(t *testing.T) {
	c := defaultRules(t).With(*ruleSet(t, `rebaseRules:
- {path: [a], type: remove, resourceMatchers: [apiVersionKindMatcher: {apiVersion: v1, kind: Configmap}]}
- {path: [a], type: remove, resourceMatchers: [apiVersionKindMatcher: {apiVersion: v1, kind: ConfigMap}]}
waitRules:
- conditionMatchers: [{type: Ready, status: "True", success: true}]
  resourceMatchers: [kindNamespaceNameMatcher: {kind: ConfigMap, name: missing}]
`))
	objects := fixture.Objects(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, annotations: {kapp.k14s.io/change-rule: upsert after upserting databses, kapp.k14s.io/udpate-strategy: skip, other/x: ''}}}")
	assert.Equal(t, []string{
		"rules.yaml:4: rebaseRules[0]: the rule matches no object",
		"rules.yaml:7: waitRules[0]: the rule matches no object",
	}, listTexts(unusedRules(&c, objects)))
	assert.Empty(t, unusedRules(nil, objects))
	assert.Equal(t, []string{
		`test.yaml: document 1, line 1: ConfigMap a: unknown annotation kapp.k14s.io/udpate-strategy; did you mean "kapp.k14s.io/update-strategy"?`,
	}, listTexts(misspelt(objects)))

	order, err := ChangeOrderOf(&c, []Change{{Ref: objects[0].Ref(), Body: objects[0].Body}})
	require.NoError(t, err)
	assert.Equal(t, []string{
		`ConfigMap a: annotation kapp.k14s.io/change-rule: "upsert after upserting databses": no object is in that group`,
	}, listTexts(order.Warnings))
}

func listTexts(mistakes []object.Mistake) (texts []string) {
	for _, m := range mistakes {
		texts = append(texts, m.Text)
	}
	return texts
}

func TestWithInjected(t *testing.T) {
	const pairs = "kapp.k14s.io/app: '17', kapp.k14s.io/association: v1.abc"
	tests := map[string]struct {
		kind                string // apiVersion and kind
		desired, live, want string // the fields after the metadata
	}{
		"selector of a Service": {
			"{apiVersion: v1, kind: Service",
			"spec: {selector: {a: b}}", "spec: {selector: {a: b, c: d, kapp.k14s.io/app: '17'}}", "spec: {selector: {a: b, kapp.k14s.io/app: '17'}}",
		},
		"selector and Pods of a Deployment": {
			"{apiVersion: apps/v1, kind: Deployment",
			"spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}}}",
			"spec: {selector: {matchLabels: {a: b, kapp.k14s.io/app: '17'}}, template: {metadata: {labels: {a: b, " + pairs + "}}}}",
			"spec: {selector: {matchLabels: {a: b, kapp.k14s.io/app: '17'}}, template: {metadata: {labels: {a: b, " + pairs + "}}}}",
		},
		"claim templates": {
			"{apiVersion: apps/v1, kind: StatefulSet",
			"spec: {volumeClaimTemplates: [{metadata: {name: x}}]}",
			"spec: {volumeClaimTemplates: [{metadata: {name: x, labels: {" + pairs + "}}}, {metadata: {labels: {" + pairs + "}}}]}",
			"spec: {volumeClaimTemplates: [{metadata: {name: x, labels: {" + pairs + "}}}]}",
		},
		"Pods of a CronJob, no labels in the files": {
			"{apiVersion: batch/v1, kind: CronJob",
			"spec: {jobTemplate: {spec: {template: {spec: {}}}}}",
			"spec: {jobTemplate: {spec: {template: {metadata: {labels: {" + pairs + "}}, spec: {}}}}}",
			"spec: {jobTemplate: {spec: {template: {metadata: {labels: {" + pairs + "}}, spec: {}}}}}",
		},
		"labels of the configuration, beside kapp's own": {
			"{apiVersion: apps/v1, kind: Deployment",
			"spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}}}",
			"spec: {selector: {matchLabels: {a: b, team: x}}, template: {metadata: {labels: {a: b, team: x, other: y, " + pairs + "}}}}",
			"spec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b, team: x, " + pairs + "}}}}",
		},
		"labels in the files are kept": {
			"{apiVersion: v1, kind: Service",
			"spec: {selector: {kapp.k14s.io/app: '18'}}", "spec: {selector: {kapp.k14s.io/app: '17'}}", "spec: {selector: {kapp.k14s.io/app: '18'}}",
		},
		"kinds that don't depend on the labels": {
			"{apiVersion: v1, kind: ConfigMap", "data: {}", "spec: {selector: {kapp.k14s.io/app: '17'}}", "data: {}",
		},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			read := func(text string) map[string]any { return fixture.Body(t, test.kind+", metadata: {name: x}, "+text+"}") }
			desired := read(test.desired)
			assert.Equal(t, read(test.want), WithInjected(&Config{AdditionalLabels: map[string]string{"team": "x"}}, nil, desired, read(test.live)))
			assert.Equal(t, read(test.desired), desired, "the argument doesn't change")
		})
	}
}
