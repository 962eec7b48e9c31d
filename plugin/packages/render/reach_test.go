package render

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/confine"
)

// tenant is a package that uses settings in the same way as common library charts.
const tenant = `
-- openapi/settings.yaml --
properties:
  extra: {type: string, default: ""}
  namespace: {type: string, default: demo}
-- templates/a.yaml --
apiVersion: v1
kind: ConfigMap
metadata: {name: d8a-shop-found}
data:
  found: {{ lookup "v1" "Secret" .Values.namespace "private" | toJson | quote }}
{{- if .Values.extra }}
---
{{ tpl .Values.extra . }}
{{- end }}
`

func TestSettingsReachOnlyTheNamespaceOfTheInstance(t *testing.T) {
	const advice = ": templates can only read the namespace of their instance, demo: pass .Release.Namespace"
	for name, c := range map[string]struct {
		settings map[string]any
		want     []string // empty means that the package renders
	}{
		"the namespace of the instance": {settings: map[string]any{}},
		"an object in the namespace of the instance": {settings: map[string]any{
			"extra": "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: {{ .Release.Namespace }}}}",
		}},
		"lookup in another namespace": {
			settings: map[string]any{"namespace": "other"},
			want:     []string{"demo.shop/templates/a.yaml:5:", `lookup of Secret "private" in namespace "other"` + advice},
		},
		"lookup in tpl": {
			settings: map[string]any{"extra": `{{ lookup "v1" "Secret" "" "" }}`},
			want:     []string{"lookup of Secret in all namespaces" + advice},
		},
		"an object in another namespace": {
			settings: map[string]any{"extra": "{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: other}}"},
			want:     []string{"own namespace demo", "demo.shop/templates/a.yaml", `ConfigMap a: wanted no metadata.namespace, found "other"`},
		},
		"a hook in another namespace": {
			settings: map[string]any{"extra": "{apiVersion: batch/v1, kind: Job, metadata: {name: a, namespace: other, annotations: {helm.sh/hook: pre-install}}}"},
			want:     []string{`Job a: wanted no metadata.namespace, found "other"`},
		},
		"an object in a List": {
			settings: map[string]any{"extra": "{apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: ConfigMap, metadata: {name: a, namespace: other}}]}"},
			want:     []string{`ConfigMap a: wanted no metadata.namespace, found "other"`},
		},
	} {
		t.Run(name, func(t *testing.T) {
			asked := 0
			r := Request{Instance: shop, Lookup: func(_ context.Context, _, _, namespace, _ string) (map[string]any, error) {
				asked++
				assert.Equal(t, "demo", namespace)
				return map[string]any{}, nil
			}}
			p, _, err := Prepare(t.Context(), packageOf(t, tenant), Inputs{Settings: c.settings})
			require.NoError(t, err)
			result, err := p.Render(t.Context(), r)
			if c.want == nil {
				require.NoError(t, err)
				assert.Equal(t, 1, asked)
				return
			}
			for _, part := range c.want {
				require.ErrorContains(t, err, part)
			}
			var outside *confine.Error
			assert.Equal(t, errors.As(err, &outside), result != nil, "lint also gets objects outside of the namespace")
			r.Lookup = nil
			_, without := p.Render(t.Context(), r)
			assert.Equal(t, err.Error(), without.Error(), "the error is the same without a cluster")
		})
	}
}

// "packages lint" recommends a dict instead of the root object.
func TestTplAcceptsADict(t *testing.T) {
	result := rendered(t, `
-- openapi/settings.yaml --
properties: {text: {type: string, default: "{{ .Name }}{{ .Application }}"}}
-- templates/a.yaml --
{apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {text: '{{ tpl .Values.text (dict "Name" .Application.Instance.Name) }}'}}
`, Request{})
	assert.Equal(t, "shop", at(t, result.Objects[0], "data", "text"))
}
