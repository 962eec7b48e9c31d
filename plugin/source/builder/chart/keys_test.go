package chart

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestKeysLikeBooleansStayText(t *testing.T) {
	for _, c := range []struct{ name, text, want string }{
		{"flow mapping", "grid: {x: 1, y: 2, n: 3}", `{"grid": {"x": 1, "y": 2, "n": 3}}`},
		{"block mapping", "on: 1\noff:\n  Yes: 2\n", `{"on": 1, "off": {"Yes": 2}}`},
		{"in a list", "a: [{no: 1}, {NO: 2}]", `{"a": [{"no": 1}, {"NO": 2}]}`},
		{"several on a line", "{y: {y: 1, n: {y: 2}}}", `{"y": {"y": 1, "n": {"y": 2}}}`},
		{"after text that isn't ASCII", "{ä: ö, y: 2}", `{"ä": "ö", "y": 2}`},
		{"explicit key", "? on\n: 5\n", `{"on": 5}`},
		{"anchored", "a: &a {y: 1}\nb: *a\n", `{"a": {"y": 1}, "b": {"y": 1}}`},
		{"Windows line ends", "y: 1\r\nn: 2\r\n", `{"y": 1, "n": 2}`},
		{"several documents", "y: 1\n---\ny: 2\nn: 3\n", `{"y": 2, "n": 3}`},
		{"quoted", "{\"y\": 1, 'n': 2}", `{"y": 1, "n": 2}`},
		{"values stay booleans, as with Helm", "{a: y, b: off, c: \"y: 1\"}", `{"a": true, "b": false, "c": "y: 1"}`},
		{"text", "a: |\n  y: 1\n", `{"a": "y: 1\n"}`},
	} {
		t.Run(c.name, func(t *testing.T) {
			values, err := ReadValues([]byte(c.text), "values.yaml")
			require.NoError(t, err)
			want, err := ReadInline([]byte(c.want), "want")
			require.NoError(t, err)
			assert.Equal(t, want, values)
		})
	}
}

func TestInlineKeysLikeBooleansStayText(t *testing.T) {
	values, err := ReadInline([]byte("grid: {x: 1, y: 2}"), "tazuna.yaml:3")
	require.NoError(t, err)
	assert.Equal(t, map[string]any{"grid": map[string]any{"x": 1.0, "y": 2.0}}, values)
}

func TestAliasOfAWordStaysTextAsAKey(t *testing.T) {
	values, err := ReadValues([]byte("a: &word y\nb:\n  *word : 1\n"), "values.yaml")
	require.NoError(t, err)
	assert.Equal(t, map[string]any{"a": true, "b": map[string]any{"y": 1.0}}, values)
}

func TestKeysOfChartsStayText(t *testing.T) {
	c := chartOf(t, `
-- values.yaml --
grid: {y: 1}
-- charts/sub/Chart.yaml --
{apiVersion: v2, name: sub, version: 0.1.0}
-- charts/sub/values.yaml --
on: 2
-- templates/a.yaml --
apiVersion: v1
kind: ConfigMap
metadata: {name: a}
data: {values: {{ toJson .Values | quote }}}
`)
	assert.Equal(t, map[string]any{"grid": map[string]any{"y": 1.0}}, c.Defaults())
	result := render(t, c, request())
	assert.JSONEq(t, `{"grid": {"y": 1}, "sub": {"on": 2, "global": {}}}`, data(t, result.Objects[0])["values"].(string))
}
