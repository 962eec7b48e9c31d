package e2e

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// hostPolicy allows each host once in the namespaces with its label. It is never deleted, since the server doesn't
// watch a built-in kind of parameters a second time.
const hostPolicy = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: each-host-once}
spec:
  paramKind: {apiVersion: networking.k8s.io/v1, kind: Ingress}
  matchConstraints:
    resourceRules: [{apiGroups: [networking.k8s.io], apiVersions: [v1], resources: [ingresses], operations: [CREATE, UPDATE]}]
  validations:
  - expression: params.metadata.name == object.metadata.name || object.spec.rules.all(own, params.spec.rules.all(r, r.host != own.host))
    message: another Ingress already has the host
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: each-host-once}
spec:
  policyName: each-host-once
  validationActions: [Deny]
  paramRef: {selector: {}, parameterNotFoundAction: Allow}
  matchResources: {namespaceSelector: {matchLabels: {example.com/each-host-once: "true"}}}
`

// ownersTemplate has an Ingress and a Service for each owner of numbers. A number is a host and a node port. The
// quota is full at first. The upgrade raises it, with room for the moved ports, which it counts twice for a while.
const ownersTemplate = `{{- $count := 0 }}
{{- range $name, $numbers := .Values.owners }}{{ $count = add $count (len $numbers) }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: {{ $name }} }
spec:
  rules:
  {{- range append $numbers $name }}
  - host: host-{{ . }}.example
    http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: {{ $name }}, port: {number: 80}}}}]}
  {{- end }}
---
apiVersion: v1
kind: Service
metadata: {name: {{ $name }} }
spec:
  type: {{ if $numbers }}NodePort{{ else }}ClusterIP{{ end }}
  ports:
  {{- range $i, $number := $numbers }}
  - {name: p{{ $i }}, port: {{ add 80 $i }}, nodePort: {{ add 30040 $number }} }
  {{- else }}
  - {name: p0, port: 80}
  {{- end }}
---
{{- end }}
{apiVersion: v1, kind: ResourceQuota, metadata: {name: ports}, spec: {hard: {services.nodeports: "{{ mul $count (ternary 1 2 .Release.IsInstall) }}"}}}
`

// newRandomOwners returns two versions of the values. Numbers mostly move to later names, since Helm writes those last.
func newRandomOwners(random *rand.Rand) (before, after map[string][]int) {
	names := []string{"a", "b", "c", "d"}
	before = map[string][]int{"a": {}, "b": {}}
	after = map[string][]int{"a": {}, "b": {}}
	for number := range 4 {
		from := random.IntN(3)
		to := choose(random, from, from+1, from+1, random.IntN(len(names)))
		if number == 0 || random.IntN(3) > 0 {
			before[names[from]] = append(before[names[from]], number)
		}
		after[names[to]] = append(after[names[to]], number)
	}
	return before, after
}

// TestHelmOracleUnderAdmission moves hosts and node ports between objects. The plugin must finish each change that
// Helm finishes. If it fails another one, each number must still have an owner.
func TestHelmOracleUnderAdmission(t *testing.T) {
	t.Parallel()
	s := newSlowSite(t)
	wanted := number(t, "TAZUNA_TEST_CHARTS", 2)
	finished := 0
	for i := 0; finished < wanted && !t.Failed(); i++ { // one by one, since node ports belong to the whole cluster
		require.Less(t, i, 10*wanted, "Helm finishes too few changes")
		before, after := newRandomOwners(rand.New(rand.NewPCG(uint64(seed(t)+i), 0)))
		theirs, want := changeOwners(t, s, before, after, "helm")
		ours, got := changeOwners(t, s, before, after, "plugin")
		t.Logf("seed %d: %v to %v: Helm exits with %d, and the plugin with %d", seed(t)+i, before, after, theirs.code, ours.code)
		if theirs.code == 0 {
			finished++
			assert.Zero(t, ours.code, ours.stdout+ours.stderr)
			assert.Equal(t, want, got)
		}
		for _, kept := range slices.Concat(slices.Collect(maps.Values(before))...) {
			assert.Contains(t, got, fmt.Sprintf("host-%d.", kept), ours.stderr)
			assert.Contains(t, got, strconv.Itoa(30040+kept), ours.stderr)
		}
	}
}

// changeOwners installs and upgrades a release. It returns the result of the upgrade, and the owners after it.
func changeOwners(t *testing.T, s site, before, after map[string][]int, tool string) (result, string) {
	t.Helper()
	p := newPlayer(t, s, tool, map[string]string{
		"Chart.yaml":         "{apiVersion: v2, name: owners, version: 1.0.0}",
		"templates/all.yaml": ownersTemplate,
	})
	defer p.kubectl(t, "delete", "services", "--all")
	deploy := func(owners map[string][]int, step lifeStep) result {
		values, err := json.Marshal(map[string]any{"owners": owners})
		require.NoError(t, err)
		step.values = string(values)
		if tool != "helm" {
			return p.runPlugin(t, step, false)
		}
		first := p.runHelm(t, step)
		if first.code == 0 {
			return first
		}
		return p.runHelm(t, step) // Helm doesn't wait for the quota controller
	}
	installed := deploy(before, lifeStep{verb: "apply"})
	require.Zero(t, installed.code, installed.stderr)
	p.kubectl(t, "apply", "-f", p.file(t, "policy.yaml", hostPolicy))
	p.kubectl(t, "label", "namespace", p.namespace, "example.com/each-host-once=true")
	p.kubectl(t, "wait", "quota/ports", "--for=jsonpath={.status.used}", "--timeout=2m")
	require.Eventually(t, func() bool {
		probe := p.run(t, p.env(), "kubectl", "create", "ingress", "probe", "--rule=host-a.example/=a:80", "--dry-run=server")
		return strings.Contains(probe.stderr, "already has the host")
	}, time.Minute, 200*time.Millisecond)
	upgraded := deploy(after, lifeStep{verb: "apply", mayFail: true})
	return upgraded, p.kubectl(t, "get", "ingresses,services", "-o", `jsonpath={range .items[*]}{.metadata.name} {..host}{..nodePort}{"\n"}{end}`)
}
