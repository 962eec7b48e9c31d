package chart

import (
	"strings"
	"testing"
	"text/template/parse"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestRecursionThroughTplEndsWithAnError(t *testing.T) {
	for name, files := range map[string]string{
		"a value":          "-- values.yaml --\nhost: '{{ tpl .Values.host . }}'\n-- templates/a.yaml --\n{{ tpl .Values.host . }}\n",
		"two values":       "-- values.yaml --\na: '{{ $ | tpl .Values.b }}'\nb: '{{ tpl (print .Values.a) $ }}'\n-- templates/a.yaml --\n{{ tpl .Values.a . }}\n",
		"a file":           "-- f.txt --\n{{ tpl (.Files.Get `f.txt`) . }}\n-- templates/a.yaml --\n{{ tpl (.Files.Get `f.txt`) . }}\n",
		"a named template": "-- templates/a.yaml --\n{{ define `x` }}{{ tpl `{{ template \"x\" . }}` . }}{{ end }}{{ template `x` . }}\n",
	} {
		t.Run(name, func(t *testing.T) {
			_, err := chartOf(t, files).Render(t.Context(), request())
			require.ErrorContains(t, err, "demo/templates/a.yaml:1:")
			assert.ErrorContains(t, err, "more than 100 nested calls of tpl")
			assert.NotContains(t, err.Error(), guardFunc)
		})
	}
}

func TestTplMayBeNestedUpToTheLimit(t *testing.T) {
	c := chartOf(t, `
-- values.yaml --
count: '{{ if lt .n 100 }}{{ tpl .text (dict "n" (add1 .n) "text" .text) }}{{ else }}{{ .n }}{{ end }}'
-- templates/a.yaml --
apiVersion: v1
kind: ConfigMap
metadata: {name: a}
data: {depth: "{{ tpl .Values.count (dict "n" 1 "text" .Values.count) }}"}
`)
	assert.Equal(t, "100", data(t, render(t, c, request()).Objects[0])["depth"])
}

func TestErrorsAfterTplHaveTheColumnOfTheTemplate(t *testing.T) {
	_, err := chartOf(t, "-- templates/a.yaml --\n{{ tpl `a` . }} {{ .Values.a.b }}\n").Render(t.Context(), request())
	assert.ErrorContains(t, err, "demo/templates/a.yaml:1:26: nil pointer")
}

func TestGuardCallsOnlyChangesCallsOfTpl(t *testing.T) {
	for text, want := range map[string]string{
		`{{ tpl .a . }}`:                       `{{ tpl (G .a) . }}`,
		`{{- .|tpl "a }} b" -}}`:               `{{- .|tpl (G "a }} b") -}}`,
		`{{tpl (tpl (f "(" ')') $).x .}}`:      `{{tpl (G (tpl (G (f "(" ')')) $).x) .}}`,
		"{{ f (. | tpl\n$x)|g }}":              "{{ f (. | tpl\n(G $x))|g }}",
		`tpl a {{/* tpl a " */}} {{ .tpl a }}`: `tpl a {{/* tpl a " */}} {{ .tpl a }}`,
		`{{ $tpl := "tpl a" }}{{ mytpl a }}`:   `{{ $tpl := "tpl a" }}{{ mytpl a }}`,
	} {
		assert.Equal(t, strings.ReplaceAll(want, "(G ", guardOpen), guardCalls(text))
	}
}

// FuzzGuardCalls checks that a valid template stays valid, and keeps its lines.
func FuzzGuardCalls(f *testing.F) {
	f.Add("a {{- if tpl (f .a \"}}\") . -}}\n{{ $ | tpl `x` }}{{/* tpl */}}{{ end }}")
	isValid := func(text string) bool {
		tree := &parse.Tree{Mode: parse.SkipFuncCheck}
		_, err := tree.Parse(text, "", "", map[string]*parse.Tree{})
		return err == nil
	}
	f.Fuzz(func(t *testing.T, text string) {
		guarded := guardCalls(text)
		require.Equal(t, strings.Count(text, "\n"), strings.Count(guarded, "\n"))
		require.True(t, !isValid(text) || isValid(guarded), guarded)
	})
}
