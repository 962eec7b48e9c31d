package added

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// entry returns an entry of managedFields. who is "MANAGER", or "MANAGER OPERATION SUBRESOURCE".
func entry(who, fieldsV1 string) string {
	parts := append(strings.Fields(who), "", "")
	return fmt.Sprintf("{manager: %s, operation: %s, subresource: %q, fieldsV1: {%s}}", parts[0], cmp.Or(parts[1], "Update"), parts[2], fieldsV1)
}

func TestFind(t *testing.T) {
	const (
		pod     = "apiVersion: v1, kind: Pod"
		custom  = "apiVersion: example.com/v1, kind: Widget"
		web     = `'k:{"name":"web"}'`
		sidecar = `'k:{"name":"mesh"}'`
		debug   = `'k:{"name":"DEBUG"}': {.: {}, 'f:name': {}, 'f:value': {}}`
	)
	for name, test := range map[string]struct {
		// kind is pod by default. meta and live are the live metadata and the other live fields.
		kind, meta, live, desired, rules, recordedUID string
		owners                                        []string
		neverApplied                                  bool
		want                                          []string
	}{
		"a variable in a new list": {
			live: "spec: {containers: [{name: web, env: [{name: DEBUG, value: '1'}]}]}", desired: "spec: {containers: [{name: web}]}",
			owners: []string{entry("kubectl-set", "'f:spec': {'f:containers': {"+web+": {'f:env': {.: {}, "+debug+"}}}}")},
			want:   []string{`.spec.containers[name="web"].env[name="DEBUG"] kubectl-set`},
		},
		"a container is one entry": {
			live: "spec: {containers: [{name: web}, {name: mesh, image: a, tty: true}]}", desired: "spec: {containers: [{name: web}]}",
			owners: []string{
				entry("k9s", "'f:spec': {'f:containers': {"+sidecar+": {.: {}, 'f:name': {}, 'f:tty': {}}}}"),
				entry("updater", "'f:spec': {'f:containers': {"+sidecar+": {'f:image': {}}}}"),
			},
			want: []string{`.spec.containers[name="mesh"] k9s`},
		},
		"an injected container is not reported with its variable": {
			live: "spec: {containers: [{name: mesh, env: [{name: DEBUG, value: '1'}]}]}", desired: "spec: {containers: []}",
			owners: []string{entry("kubectl-set", "'f:spec': {'f:containers': {"+sidecar+": {'f:env': {"+debug+"}}}}")},
			want:   []string{`.spec.containers[name="mesh"].env[name="DEBUG"] kubectl-set`},
		},
		"a mapping is one entry, unless a controller owns a part": {
			kind: custom, live: "spec: {a: {x: 1, z: 2}, b: {x: 1, z: 2}}", desired: "spec: {}",
			owners: []string{
				entry("kubectl-edit", "'f:spec': {'f:a': {.: {}, 'f:x': {}, 'f:z': {}}, 'f:b': {.: {}, 'f:x': {}}}"),
				entry("operator", "'f:spec': {'f:b': {'f:z': {}}}"),
			},
			want: []string{".spec.a kubectl-edit", ".spec.b.x kubectl-edit"},
		},
		"labels are separate, and may be empty": {
			meta:   "labels: {a: '', dnsPolicy: ClusterFirst, replicas: b}",
			owners: []string{entry("kubectl-label", "'f:metadata': {'f:labels': {.: {}, 'f:a': {}, 'f:dnsPolicy': {}, 'f:replicas': {}}}")},
			want:   []string{".metadata.labels.a kubectl-label", ".metadata.labels.dnsPolicy kubectl-label", ".metadata.labels.replicas kubectl-label"},
		},
		"drift isn't an addition": {
			live: "spec: {priority: 2}", desired: "spec: {priority: 1}", owners: []string{entry("kubectl-edit", "'f:spec': {'f:priority': {}}")},
		},
		"controllers, deploying tools and generic names": {
			live: "spec: {a: 1, b: 1, c: 1, d: 1}, status: {phase: x}", desired: "spec: {}",
			owners: []string{
				entry("kubelet", "'f:spec': {'f:a': {}}"), entry("kubectl Apply", "'f:spec': {'f:b': {}, 'f:d': {}}"),
				entry("node-fetch", "'f:spec': {'f:c': {}}"), entry("kubectl-edit", "'f:spec': {'f:d': {}}"),
				entry("kubectl-edit Update status", "'f:status': {'f:phase': {}}"),
			},
		},
		"a restart, and the history of kubectl": {
			meta: "annotations: {kubectl.kubernetes.io/last-applied-configuration: x}", desired: "spec: {template: {}}",
			live: "spec: {template: {metadata: {annotations: {kubectl.kubernetes.io/restartedAt: now}}}}",
			owners: []string{
				entry("kubectl-rollout", "'f:spec': {'f:template': {'f:metadata': {.: {}, 'f:annotations': {.: {}, 'f:kubectl.kubernetes.io/restartedAt': {}}}}}"),
				entry("kubectl-client-side-apply", "'f:metadata': {'f:annotations': {.: {}, 'f:kubectl.kubernetes.io/last-applied-configuration': {}}}"),
			},
		},
		"the default pull policy depends on the tag": {
			live:    "spec: {containers: [{name: web, image: 'r:5000/a', imagePullPolicy: Always}, {name: mesh, image: 'a:1', imagePullPolicy: Always}]}",
			desired: "spec: {containers: [{name: web}, {name: mesh}]}",
			owners:  []string{entry("kubectl-edit", "'f:spec': {'f:containers': {"+web+": {'f:imagePullPolicy': {}}, "+sidecar+": {'f:imagePullPolicy': {}}}}")},
			want:    []string{`.spec.containers[name="mesh"].imagePullPolicy kubectl-edit`},
		},
		"a custom resource has only the defaults of its schema": {
			kind: custom, live: "spec: {size: 3, suspend: false}", desired: "spec: {}",
			owners: []string{entry("kubectl-edit", "'f:spec': {'f:size': {}, 'f:suspend': {}}")},
			want:   []string{".spec.suspend kubectl-edit"},
		},
		"rules leave fields to the cluster and name managers": {
			kind: custom, live: "spec: {a: 1, b: 1, c: 1, d: {e: 1, f: 1}, g: 1}", desired: "spec: {}",
			rules: `
rebaseRules: [{path: [spec, a], type: copy, sources: [existing], resourceMatchers: [allMatcher: {}]}]
diffAgainstLastAppliedFieldExclusionRules: [{path: [spec, b], resourceMatchers: [allMatcher: {}]}]
diffAgainstExistingFieldExclusionRules: [{path: [spec, d, e], resourceMatchers: [allMatcher: {}]}]
byHandManagers: {add: [portal], remove: [kubectl-patch]}`,
			owners: []string{
				entry("portal", "'f:spec': {'f:a': {}, 'f:b': {}, 'f:c': {}, 'f:d': {.: {}, 'f:e': {}, 'f:f': {}}}"),
				entry("kubectl-patch", "'f:spec': {'f:g': {}}"),
			},
			want: []string{".spec.c portal", ".spec.d.f portal"},
		},
		"kubectl apply deployed an object that isn't taken over yet": {
			live: "spec: {a: 1, b: 1}", desired: "spec: {}", neverApplied: true, recordedUID: "u",
			owners: []string{entry("kubectl-client-side-apply", "'f:spec': {'f:a': {}}"), entry("kubectl-edit", "'f:spec': {'f:b': {}}")},
			want:   []string{".spec.b kubectl-edit"},
		},
		"a person recreated the object": {
			live: "spec: {a: 1}", desired: "spec: {}", neverApplied: true, recordedUID: "older",
			owners: []string{entry("kubectl-create", "'f:spec': {'f:a': {}}")},
			want:   []string{".spec.a kubectl-create"},
		},
		"marks against deletion": {
			kind: custom, meta: "annotations: {helm.sh/resource-policy: keep}", desired: "spec: {}", live: "spec: {}",
			owners: []string{entry("kubectl-annotate", "'f:metadata': {'f:annotations': {.: {}, 'f:helm.sh/resource-policy': {}}}")},
			want:   []string{".metadata.annotations.helm.sh/resource-policy kubectl-annotate protects from deletion"},
		},
		"protected fields": {
			kind: custom, meta: "finalizers: [a/b], ownerReferences: [{uid: o}]", desired: "spec: {}",
			live: "spec: {replicas: 2, minReplicas: 2, instances: 2, hook: {caBundle: x}}",
			owners: []string{
				entry("kubectl-edit", `'f:metadata': {'f:finalizers': {.: {}, 'v:"a/b"': {}}, 'f:ownerReferences': {.: {}, 'k:{"uid":"o"}': {}}},
					'f:spec': {'f:replicas': {}, 'f:minReplicas': {}, 'f:hook': {.: {}, 'f:caBundle': {}}}`),
				entry("kubectl Update scale", "'f:spec': {'f:instances': {}}"),
			},
			want: []string{
				`.metadata.finalizers[="a/b"] kubectl-edit finalizer`, `.metadata.ownerReferences[uid="o"] kubectl-edit owner reference`,
				".spec.hook kubectl-edit CA bundle", ".spec.instances kubectl replica count",
				".spec.minReplicas kubectl-edit replica count", ".spec.replicas kubectl-edit replica count",
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			config, err := rules.Parse([]byte("apiVersion: kapp.k14s.io/v1alpha1\nkind: Config"+test.rules), "rules.yaml")
			require.NoError(t, err)
			if !test.neverApplied {
				test.owners = append(test.owners, entry("tazuna Apply", ""))
			}
			kind := cmp.Or(test.kind, pod)
			s := Search{
				Live: fixture.Body(t, fmt.Sprintf("{%s, metadata: {name: a, uid: u, managedFields: [%s], %s}, %s}",
					kind, strings.ReplaceAll(strings.Join(test.owners, ", "), "\n\t", " "), test.meta, test.live)),
				Desired: fixture.Body(t, fmt.Sprintf("{%s, metadata: {name: a}, %s}", kind, test.desired)),
				Rules:   &config, Manager: "tazuna", RecordedUID: test.recordedUID,
			}
			if !kinds.IsBuiltIn(object.RefOf(s.Live).Group) {
				s.Schema = openapi.DefinedSchema(fixture.Body(t, widgets), "v1")
			}
			found, err := s.Find()
			require.NoError(t, err)
			var got []string
			for _, f := range found {
				got = append(got, strings.TrimSpace(fmt.Sprintf("%s %s %s", f.At, f.Author.Manager, f.Protected)))
			}
			assert.Equal(t, test.want, got)
		})
	}
}

const widgets = `{apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: widgets.example.com},
  spec: {group: example.com, names: {kind: Widget}, versions: [{name: v1, served: true, schema: {openAPIV3Schema: {type: object, properties: {
  spec: {type: object, x-kubernetes-preserve-unknown-fields: true, properties: {size: {type: integer, default: 3}}}}}}}]}}`

func TestFindParsesManagedFieldsOnlyForPeople(t *testing.T) {
	for manager, fails := range map[string]bool{"operator": false, "kubectl-edit": true} {
		_, err := Search{Live: fixture.Body(t, "{apiVersion: v1, kind: Pod, metadata: {name: a, managedFields: ["+entry(manager, "invalid: {}")+"]}}")}.Find()
		assert.Equal(t, fails, err != nil, manager)
	}
}
