package chart

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestDebugFunctions(t *testing.T) {
	for text, want := range map[string]struct {
		value string
		log   []string
	}{
		`{{ dump_debug (list 1 "<a>") }}`:                       {"", []string{"dump_debug [\n  1,\n  \"<a>\"\n]\n"}},
		`{{ printf_debug "%s-%d" "a" 1 }}`:                      {"", []string{"printf_debug a-1"}},
		`{{ include_debug "name" 1 | upper }}`:                  {"WEB1", []string{"include_debug web1"}},
		`{{ 2 | include_debug "name" -}} x`:                     {"web2x", []string{"include_debug web2"}},
		`{{ $a := tpl_debug "{{ .Release.Name }}" .}}{{$a}}`:    {"web", []string{"tpl_debug web"}},
		`{{ tpl_debug (include_debug "name" (add 1 2)) . }}`:    {"web3", []string{"include_debug web3", "tpl_debug web3"}},
		"{{ tpl `{{ include_debug \"name\" 4 }}` . }}":          {"web4", []string{"include_debug web4"}},
		`tpl_debug {{ "include_debug" }}{{/* tpl_debug */ -}} `: {"tpl_debug include_debug", nil},
	} {
		c := chartOf(t, "-- templates/a.yaml --\n{{ define `name` }}web{{ . }}{{ end -}}\n"+
			"apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata: {a: '"+text+"'}\n")
		r := request()
		r.DebugFunctions = true
		assert.Equal(t, want.value, data(t, render(t, c, r).Objects[0])["a"], "without a log: %s", text)
		var log []string
		r.Debug = func(function, text string) { log = append(log, function+" "+text) }
		assert.Equal(t, want.value, data(t, render(t, c, r).Objects[0])["a"], text)
		assert.Equal(t, want.log, log, text)
	}
}

func TestDebugFunctionsFailLikeTheirOriginals(t *testing.T) {
	c := chartOf(t, "-- values.yaml --\na: '{{ tpl_debug .Values.a . }}'\n-- templates/a.yaml --\n\n{{ tpl_debug .Values.a . }}\n")
	r := request()
	_, err := c.Render(t.Context(), r)
	require.ErrorContains(t, err, `function "tpl_debug" not defined`, "Helm doesn't have them")
	r.DebugFunctions = true
	_, err = c.Render(t.Context(), r)
	require.ErrorContains(t, err, "demo/templates/a.yaml:2:3: ")
	assert.ErrorContains(t, err, "more than 100 nested calls of tpl")
}
