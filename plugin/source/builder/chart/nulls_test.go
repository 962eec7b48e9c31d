package chart

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"sigs.k8s.io/yaml"
)

const umbrella = `
-- Chart.yaml --
{apiVersion: v2, name: shop, version: 1.0.0, dependencies: [{name: web, version: 1.0.0, alias: front, condition: front.enabled}]}
-- templates/own.yaml --
apiVersion: v1
kind: ConfigMap
metadata: {name: own}
data: {config: {{ toJson .Values.config | quote }}, class: "{{ (.Values.storage).class | default "none" }}", random: {{ randAlpha 8 }}}
-- charts/web/Chart.yaml --
{apiVersion: v2, name: web, version: 1.0.0}
-- charts/web/values.yaml --
resources: {requests: {memory: 1Mi}, limits: {memory: 2Mi}}
-- charts/web/crds/queues.yaml --
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: queues.example.com}
spec: {group: example.com, names: {kind: Queue}, versions: [{name: v1, served: true}, {name: v0, served: false}]}
-- charts/web/templates/web.yaml --
apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data: {resources: {{ toJson .Values.resources | quote }}}
-- values.yaml --
`

func TestFindDecisiveNull(t *testing.T) {
	const noLimits = "front: {resources: {limits: null}}"
	for name, c := range map[string]struct{ defaults, given, want string }{
		"no null":                    {"config: {a: 1}", "", ""},
		"default of a sub-chart":     {noLimits, "", "front.resources.limits"},
		"among harmless nulls":       {"a: {b: null, c: null}\nstorage: {class: null}\n" + noLimits, "", "front.resources.limits"},
		"disabled sub-chart":         {noLimits, "front: {enabled: false}", ""},
		"replaced by the user":       {noLimits, "front: {resources: {limits: {memory: 3Mi}}}", ""},
		"repeated by the user":       {noLimits, noLimits, ""},
		"only the user's":            {"{}", noLimits, ""},
		"placeholder":                {"nameOverride: null\nstorage: {class: null}", "", ""},
		"printed by the chart":       {"config: {a: null, b: 1}", "", "config.a"},
		"printed, and in both files": {"config: {a: null, b: 1}", "config: {a: null}", "config.a"},
	} {
		t.Run(name, func(t *testing.T) {
			r := request()
			r.Values = readTestValues(t, c.given)
			key, err := chartOf(t, umbrella+c.defaults).NewRenderings(r).FindDecisiveNull(t.Context(), r.Release, nil)
			require.NoError(t, err)
			assert.Equal(t, c.want, key)
		})
	}
}

func TestOwnAPIsAreThoseOfEnabledCharts(t *testing.T) {
	c := chartOf(t, umbrella)
	r := request()
	apis, err := c.ListOwnAPIs(r)
	require.NoError(t, err)
	assert.Equal(t, []string{"example.com/v1", "example.com/v1/Queue"}, apis)

	r.Values = readTestValues(t, "front: {enabled: false}")
	apis, err = c.ListOwnAPIs(r)
	require.NoError(t, err)
	assert.Empty(t, apis)
}

func TestLiteralVersionKeepsItsSuffixes(t *testing.T) {
	c := chartOf(t, `
-- Chart.yaml --
{apiVersion: v2, name: web, version: 1.0.0, kubeVersion: ">=1.29.0"}
-- templates/version.yaml --
apiVersion: v1
kind: ConfigMap
metadata: {name: version}
data: {seen: "{{ .Capabilities.KubeVersion.Minor }} {{ .Capabilities.KubeVersion.String }}"}
`)
	r := request()
	r.Capabilities = Capabilities{KubeVersion: "v1.34.1-eks-1", Major: "1", Minor: "34+"}
	assert.Equal(t, "34 v1.34.1", data(t, render(t, c, r).Objects[0])["seen"])
	r.Capabilities.IsLiteral = true
	assert.Equal(t, "34+ v1.34.1-eks-1", data(t, render(t, c, r).Objects[0])["seen"])
}

func readTestValues(t *testing.T, text string) (values map[string]any) {
	t.Helper()
	require.NoError(t, yaml.Unmarshal([]byte(text), &values))
	return values
}
