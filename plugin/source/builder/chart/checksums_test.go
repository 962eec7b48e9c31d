package chart

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestAHashedFileKeepsItsPasswordsApart(t *testing.T) {
	for name, c := range map[string]struct {
		first string
		calls int
	}{
		"the same calls in both renderings": {`{{ randAlphaNum 16 }}`, 2},
		"a helper keeps its password":       {`{{ include "password" . }}`, 3},
	} {
		result := render(t, chartOf(t, `
-- Chart.yaml --
{apiVersion: v2, name: c, version: 1.0.0}
-- values.yaml --
{password: ""}
-- templates/_helpers.tpl --
{{- define "password" }}
{{- if not .Values.password }}{{ $_ := set .Values "password" (randAlphaNum 16) }}{{ end }}{{ .Values.password }}{{ end }}
-- templates/config.yaml --
{apiVersion: v1, kind: ConfigMap, metadata: {name: c}, data: {app: "`+c.first+`", root: "{{ randAlphaNum 16 }}"}}
-- templates/pod.yaml --
{apiVersion: v1, kind: Pod, metadata: {name: p, annotations: {sum: "{{ include (print $.Template.BasePath "/config.yaml") . | sha256sum }}"}}}
`), request())
		require.Len(t, result.Objects, 2, name)
		values := data(t, result.Objects[0])
		assert.NotEqual(t, values["app"], values["root"], name)
		assert.Len(t, result.RandomTexts, c.calls, name)
	}
}
