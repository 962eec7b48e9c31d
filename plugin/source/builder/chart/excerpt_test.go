package chart

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestShowRenderedLinesOfSeveralCharts(t *testing.T) {
	render := func(value string) error {
		c := chartOf(t, "-- templates/a.yaml --\n"+configMap+"data:\n  a: b: "+value+"\n")
		_, err := c.Render(t.Context(), request())
		return err
	}
	err := errors.Join(render(secret+"1"), render(secret+"2"))

	assert.Regexp(t, "(?s)a: b: "+secret+"1.*a: b: "+secret+"2", ShowRenderedLines(err, true).Error())
	assert.NotContains(t, ShowRenderedLines(err, false).Error(), secret)
	assert.Same(t, assert.AnError, ShowRenderedLines(assert.AnError, false))
}

func TestLaterLineOfASecretIsNoKey(t *testing.T) {
	c := chartOf(t, "-- templates/a.yaml --\n"+configMap+"data:\n  {{ toYaml .Values.limits }}\n  login: {{ .Values.password }}: x\n")
	r := request()
	r.Values = map[string]any{"password": "first\n- WXYZ", "limits": map[string]any{"memory": "1Gi"}}
	_, err := c.Render(t.Context(), r)
	require.Error(t, err)
	assert.Regexp(t, `(?s)memory: <hidden>.*login: <hidden>.*- <hidden>: <hidden>`, err.Error())
	assert.NotContains(t, err.Error(), "WXYZ")
}
