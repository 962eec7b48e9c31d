package chart

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// chartWithValues calls lookup once in each rendering.
const chartWithValues = `
-- Chart.yaml --
{apiVersion: v2, name: demo, version: 0.1.0, dependencies: [{name: db, version: 0.1.0, alias: store, condition: useStore}]}
-- values.yaml --
replicas: 1
image: {tag: "1"}
labels: {}
security: {user: 1}
ingress: {enabled: false}
options: {first: 1}
global: {registry: a}
-- values.schema.json --
{"properties": {"image": {"$ref": "#/$defs/image"}}, "$defs": {"image": {"properties": {"digest": {}}}}}
-- templates/a.yaml --
{{- $_ := lookup "v1" "ConfigMap" "shop" "a" }}
apiVersion: v1
kind: ConfigMap
metadata: {name: a}
security: {{ toJson .Values.security }}
data:
  replicas: "{{ .Values.replicas }} {{ randAlpha 8 }}"
  {{- if .Values.ingress.enabled }}
  host: {{ .Values.host }}
  {{- end }}
  {{- with .Values.options }}
  flags: "{{ if .verbose }}-v{{ end }} {{ if .label }}-l{{ end }}"
  endpoints: {{ range .endpoints }}{{ if eq .type "web" }}{{ .address }}{{ end }}{{ end }}-{{ .zone }}-{{ .region | default "" | upper }}
  {{- if .mode }}{{ if ne .mode "fast" }}{{ fail "unknown mode" }}{{ end }}{{ end }}
  {{- if .secret }}{{ $_ := lookup "v1" "Secret" "shop" .secret }}{{ end }}
  {{- end }}
-- templates/NOTES.txt --
{{ with .Values.options }}{{ .greeting }}{{ end }}
-- charts/db/Chart.yaml --
{apiVersion: v2, name: db, version: 0.1.0}
-- charts/db/values.yaml --
size: 1
`

// findUnusedKeys returns the keys as "KEY>NEAREST", and the number of renderings.
func findUnusedKeys(t *testing.T, values string, shared map[string]any) (keys []string, renderings int) {
	t.Helper()
	c, r := chartOf(t, chartWithValues), request()
	var err error
	r.Values, err = ReadValues([]byte(values), "values.yaml")
	require.NoError(t, err)
	given := fmt.Sprint(r.Values)
	r.Lookup = func(_ context.Context, _, kind, _, name string) (map[string]any, error) {
		if kind == "ConfigMap" {
			renderings++
		}
		assert.Equal(t, "a", name, "a changed value causes no request")
		return map[string]any{}, nil
	}
	all := c.NewRenderings(r)
	result, err := all.Render(t.Context(), r.Release, NoSample)
	require.NoError(t, err)
	renderings = 0
	isWanted := func([]string) bool { return true }
	search := KeySearch{Release: r.Release, Rendered: result.Objects, Shared: shared, IsWanted: isWanted}
	for _, k := range all.FindUnusedKeys(t.Context(), search) {
		keys = append(keys, formatKey(k.Path)+">"+formatKey(k.Nearest))
	}
	assert.Equal(t, given, fmt.Sprint(r.Values), "the values stay unchanged")
	return keys, renderings
}

func TestUndeclaredKeyWithoutEffectIsFound(t *testing.T) {
	for values, want := range map[string]string{
		"replicaCount: 3":                      "replicaCount>replicas",
		"image: {tga: 2}":                      "image.tga>image.tag",
		"image: {tags: 2}":                     "image.tags>image.tag",
		"tag: 2":                               "tag>image.tag",
		"image.tag: 2":                         `"image.tag">image.tag`,
		"ingress: {enable: true}":              "ingress.enable>ingress.enabled",
		"store: {sizes: 2}":                    "store.sizes>store.size",
		"db: {size: 2}":                        "db>",
		"global: {registr: b}":                 "global.registr>global.registry",
		"options: {verbose: false, extra: []}": "options.extra>",
		"options: {zone: eu, zones: eu}":       "options.zones>",
		"options: {mode: fast, extra: a}":      "options.extra>",
	} {
		keys, _ := findUnusedKeys(t, values, nil)
		assert.Equal(t, []string{want}, keys, values)
	}
}

func TestUndeclaredKeyWithAnEffectIsAccepted(t *testing.T) {
	for _, values := range []string{
		"options: {verbose: false}", // only another value shows the effect
		"options: {label: a}",       // only the removal does
		"options: {greeting: hello}",
		"options: {secret: a}",
		"options: {region: eu}", // the template changes the text
		"options: {mode: fast, zone: eu}",
		"ingress: {className: a}", // it may have an effect once ingress is enabled
	} {
		keys, _ := findUnusedKeys(t, values, nil)
		assert.Empty(t, keys, values)
	}
}

func TestOrdinaryValuesNeedNoRendering(t *testing.T) {
	keys, renderings := findUnusedKeys(t, `{replicas: 2, labels: {a: b}, security: {group: 2}, image: {digest: a}, host: a, useStore: false,
store: {size: 2}, global: {team: a}, x-common: {a: 1}, removed: null, own: 1, options: {first: "{{ .Values.own }}"}, cluster: a}`, map[string]any{"cluster": "a"})
	assert.Empty(t, keys)
	assert.Zero(t, renderings)
}

func TestEmptyMappingIsNoUnusedKey(t *testing.T) {
	keys, renderings := findUnusedKeys(t, "{resources: {}, probes: {liveness: {}}, options: {extra: {}}}", nil)
	assert.Empty(t, keys)
	assert.Zero(t, renderings)

	keys, _ = findUnusedKeys(t, "resources: {requests: {}, limits: {cpu: 1}}", nil)
	assert.Equal(t, []string{"resources>"}, keys)
}

func TestSearchForUnusedKeysGrowsLinearly(t *testing.T) {
	countAllocations := func(keys int) float64 {
		var values strings.Builder
		values.WriteString("security:\n")
		for i := range keys {
			fmt.Fprintf(&values, "  key%d: value\n", i)
		}
		return testing.AllocsPerRun(1, func() { findUnusedKeys(t, values.String(), nil) })
	}
	assert.Less(t, countAllocations(1000), 13*countAllocations(100))
}

func TestOneRenderingClearsAllPrintedKeys(t *testing.T) {
	keys, renderings := findUnusedKeys(t, "options: {greeting: hello, zone: eu, endpoints: [{type: web, address: shop.example}]}", nil)
	assert.Empty(t, keys)
	assert.Equal(t, 1, renderings)
}

func TestSearchForUnusedKeysIsBounded(t *testing.T) {
	var many strings.Builder
	for i := range 100 {
		fmt.Fprintf(&many, "key%d: 1, ", i)
	}
	keys, renderings := findUnusedKeys(t, "{"+many.String()+"}", nil)
	assert.Len(t, keys, 100)
	assert.Equal(t, 3, renderings)

	keys, renderings = findUnusedKeys(t, "options: {"+many.String()+"label: a, verbose: true}", nil)
	assert.NotContains(t, keys, "options.verbose>")
	assert.Equal(t, 2+maxProbes, renderings)
}
