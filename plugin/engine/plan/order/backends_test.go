package order

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const patched = `
{apiVersion: batch/v1, kind: Job, metadata: {name: j, namespace: x}, spec: {template: {spec: {containers: [%s]}}}}
---
{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, metadata: {name: gate}, webhooks: [{name: a}]}
---
{apiVersion: apiregistration.k8s.io/v1, kind: APIService, metadata: {name: v1.demo.example}, spec: {service: {namespace: x, name: api}}}
`

func TestJobsRunAfterTheObjectsTheyPatch(t *testing.T) {
	const webhook, api = "MutatingWebhookConfiguration gate, hard", "APIService v1.demo.example, hard"
	for container, want := range map[string][]string{
		`{args: [patch, --webhook-name=gate, --secret-name=gate]}`:                   {webhook},
		`{args: [patch, --webhook-name, gate]}`:                                      {webhook},
		`{command: [sh, -c, "kubectl patch mutatingwebhookconfigurations/gate"]}`:    {webhook},
		`{command: [kubectl, annotate, mutatingwebhookconfiguration, gate, a=b]}`:    {webhook},
		`{env: [{name: WEBHOOK, value: gate}]}`:                                      {webhook},
		`{args: ["kubectl patch apiservice v1.demo.example"]}`:                       {api},
		`{args: [create, --host=gate, --secret-name=gate]}`:                          nil,
		`{args: [create, "--host=gate-webhook,gate-webhook.x", --secret-name=gate]}`: nil,
		`{args: [--webhook-name=gate-2]}`:                                            nil,
	} {
		objects := orderInput(t, fmt.Sprintf(patched, container))
		g, err := New(objects, nil)
		require.NoError(t, err, container)
		var patches []string
		for _, e := range edgesOf(g, objects, "Job j") {
			if e == webhook || e == api {
				patches = append(patches, e)
			}
		}
		assert.Equal(t, want, patches, container)
	}
}

const hooked = `
{apiVersion: demo.example/v1, kind: Pool, metadata: {name: p, namespace: x}}
---
{apiVersion: demo.example/v1, kind: Lane, metadata: {name: l, namespace: x}}
---
{apiVersion: v1, kind: Service, metadata: {name: gate, namespace: x}, spec: {selector: {app: gate}}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: gate, namespace: x}, spec: {template: {metadata: {labels: {app: gate}}}}}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: gate}
webhooks:
- failurePolicy: %s
  clientConfig: {service: {namespace: x, name: gate}}
  rules: [{apiGroups: [demo.example], resources: [pools, lanes/status]}]
`

func TestOnlyObjectsThatAWebhookMatchesWaitForIt(t *testing.T) {
	objects := orderInput(t, fmt.Sprintf(hooked, "Fail"))
	g, err := New(objects, nil)
	require.NoError(t, err)
	assert.Equal(t, []string{"webhooks of pools.demo.example, hard"}, edgesOf(g, objects, "Pool p"))
	assert.Empty(t, edgesOf(g, objects, "Lane l"))
}

func TestWebhookWithIgnorePolicyHasOnlySoftEdges(t *testing.T) {
	objects := orderInput(t, fmt.Sprintf(hooked, "Ignore"))
	g, err := New(objects, nil)
	require.NoError(t, err)
	assert.Equal(t, []string{"workloads", "Service gate", "Deployment gate, ready"}, edgesOf(g, objects, "ValidatingWebhookConfiguration gate"))
	assert.Equal(t, []string{"ValidatingWebhookConfiguration gate"}, groupEdges(g, objects, "webhooks of pools.demo.example"))
}

func TestObjectsInTheStoredVersionAreNotConverted(t *testing.T) {
	objects := orderInput(t, `
{apiVersion: demo.example/v1, kind: Pool, metadata: {name: old, namespace: x}}
---
{apiVersion: demo.example/v2, kind: Pool, metadata: {name: new, namespace: x}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: pools.demo.example}
spec:
  group: demo.example
  names: {kind: Pool, plural: pools}
  versions: [{name: v1, served: true}, {name: v2, served: true, storage: true}]
  conversion: {strategy: Webhook, webhook: {clientConfig: {service: {namespace: x, name: conv}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: conv, namespace: x}, spec: {selector: {app: conv}}}
`)
	g, err := New(objects, nil)
	require.NoError(t, err)
	assert.Contains(t, edgesOf(g, objects, "Pool old"), "conversion of pools.demo.example")
	assert.NotContains(t, edgesOf(g, objects, "Pool new"), "conversion of pools.demo.example")
}

// The user's rule has ignoreIfCyclical, which only covers cycles among the user's own rules.
func TestOptionalUserRulesOverrideBuiltInOrder(t *testing.T) {
	c := defaultRules(t).With(*ruleSet(t, `changeGroupBindings:
- {name: jobs, resourceMatchers: [apiGroupKindMatcher: {apiGroup: batch, kind: Job}]}
changeRuleBindings:
- {rules: [upsert after upserting jobs], ignoreIfCyclical: true, resourceMatchers: [kindNamespaceNameMatcher: {kind: ConfigMap, namespace: x, name: late}]}
`))
	objects := orderInput(t, `
{apiVersion: v1, kind: ConfigMap, metadata: {name: late, namespace: x}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: early, namespace: x}}
---
{apiVersion: batch/v1, kind: Job, metadata: {name: j, namespace: x}}
`)
	g, err := New(objects, &c)
	require.NoError(t, err)
	var got []string
	for _, i := range g.Sequence {
		got = append(got, objects[i].Ref.Name)
	}
	assert.Equal(t, []string{"early", "j", "late"}, got)
}

// An object waits for another object's readiness only for a reason that names both. The default
// rules give no such reason.
func TestDefaultRulesWaitForNoReadiness(t *testing.T) {
	objects := orderInput(t, `
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: disk, namespace: x}}
---
{apiVersion: v1, kind: Service, metadata: {name: other, namespace: z}}
---
{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: {name: b, namespace: x}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: d, namespace: z}}
`)
	g, err := New(objects, defaultRules(t))
	require.NoError(t, err)
	for _, n := range g.Nodes {
		for _, e := range n.After {
			assert.Equal(t, NeedApplied, e.Need, e.Why)
		}
	}
}
