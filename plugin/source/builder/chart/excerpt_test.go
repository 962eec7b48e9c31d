package chart

import (
	"errors"
	"strings"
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

func TestOnlyTemplatesAndKeysOfValuesMakeAKeyKnown(t *testing.T) {
	const template = configMap + "data:\n  login: {{ .Values.password }}\n"
	for name, c := range map[string]struct {
		files, key string
		isShown    bool
	}{
		"the secret is a default":     {files: "-- values.yaml --\npassword: \"first\\n- WXYZ: x\"\n", key: "WXYZ"},
		"another file has the secret": {files: "-- values-prod.yaml --\npassword: |\n  first\n  - WXYZ: x\n", key: "WXYZ"},
		"the end of a known key":      {key: "ogin"},
		"a key of the template":       {key: "login", isShown: true},
		"a key of a helper":           {files: "-- templates/_a.tpl --\n{{ define \"a\" }}zone: a{{ end }}\n", key: "zone", isShown: true},
	} {
		t.Run(name, func(t *testing.T) {
			r := request()
			r.Values = map[string]any{"password": "first\n- " + c.key + ": x"}
			_, err := chartOf(t, c.files+"-- templates/a.yaml --\n"+template).Render(t.Context(), r)
			require.Error(t, err)
			assert.Equal(t, c.isShown, strings.Contains(err.Error(), "- "+c.key), err)
		})
	}
}
