package check

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestTypesOfBuiltInKinds(t *testing.T) {
	const deployment, pod = "apiVersion: apps/v1, kind: Deployment, ", "apiVersion: v1, kind: Pod, spec: {containers: [{name: a, "
	for source, want := range map[string]string{
		deployment + "spec: {replcias: 2}":                                 `spec.replcias: unknown field; did you mean "replicas"?`,
		deployment + "spec: {replicas: '2'}":                               "spec.replicas: must be a whole number",
		deployment + "spec: {replicas: 2.0, paused: null}":                 "",
		deployment + "metadata: {labels: {a: true}}":                       "metadata.labels.a: must be a string",
		deployment + "metadata: {labels: []}":                              "metadata.labels: must be a mapping",
		deployment + "metadata: {creationTimestamp: 2027-01-01T00:00:00Z}": "",
		pod + "env: [{value: 5}]}]}":                                       "spec.containers[a].env[0].value: must be a string",
		pod + "args: a}]}":                                                 "spec.containers[a].args: must be a list",
		pod + "resources: {limits: {cpu: 0.5, memory: 1Gi}}}]}":            "",
		pod + "resources: {limits: {memory: 1GB}}}]}":                      "spec.containers[a].resources.limits.memory: must be a quantity, such as 500m or 1Gi",
		pod + "readinessProbe: {tcpSocket: {port: http}}}]}":               "",
		pod + "readinessProbe: {tcpSocket: {port: true}}}]}":               "spec.containers[a].readinessProbe.tcpSocket.port: must be a whole number or a string",
		"apiVersion: v1, kind: Secret, data: {a: YQ==}":                    "",
		"apiVersion: apps/v9, kind: Deployment, spec: {a: 1}":              "",
		"apiVersion: example.org/v1, kind: Deployment, spec: {a: 1}":       "",

		"apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, spec: {scope: 1}": "spec.scope: must be a string",
	} {
		var o object.Object
		require.NoError(t, yaml.Unmarshal([]byte("{"+source+"}"), &o.Body))
		var found []string
		for _, f := range Types(o) {
			found = append(found, f.Describe(o))
		}
		assert.Equal(t, want, strings.Join(found, "; "), source)
	}
}

func TestTypesVersionIsThatOfTheModule(t *testing.T) {
	modules, err := os.ReadFile("../../../../go.mod")
	require.NoError(t, err)
	assert.Contains(t, string(modules), "k8s.io/api v0"+strings.TrimPrefix(TypesVersion, "1")+".")
}
