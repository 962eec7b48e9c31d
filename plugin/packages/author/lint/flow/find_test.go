package flow

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/rogpeppe/go-internal/txtar"
	"github.com/stretchr/testify/assert"
)

func findIn(archive string) []string {
	files := fstest.MapFS{}
	for _, f := range txtar.Parse([]byte(archive)).Files {
		files[f.Name] = &fstest.MapFile{Data: f.Data}
	}
	var all []string
	for _, c := range Find(files, []string{"extra", "list", "sub"}) {
		all = append(all, fmt.Sprintf("%s:%d %s", c.File, c.Line, c.Setting))
	}
	return all
}

func TestTplOnSettingsIsFound(t *testing.T) {
	for name, c := range map[string]struct{ text, setting string }{
		"a value":                {"{{ tpl .Values.extra . }}", ".Values.extra"},
		"the settings":           {"{{ tpl .Application.Settings.extra $ }}", ".Application.Settings.extra"},
		"a part of them":         {"{{ tpl (toYaml .Values.sub.labels) . }}", ".Values.sub.labels"},
		"all values":             {"{{ tpl (toYaml .Values) . }}", ".Values"},
		"a variable":             {"{{ $x := .Values.extra }}{{ $y := $x | trim }}{{ tpl $y $ }}", ".Values.extra"},
		"a variable of the root": {"{{ $root := . }}{{ with .Values.extra }}{{ tpl . $root }}{{ end }}", ".Values.extra"},
		"assigned in a branch":   {`{{ $x := "" }}{{ if .Values.on }}{{ $x = .Values.extra }}{{ end }}{{ tpl $x . }}`, ".Values.extra"},
		"with":                   {"{{ with .Values.extra }}{{ tpl . $ }}{{ end }}", ".Values.extra"},
		"range":                  {"{{ range .Values.list }}{{ tpl .text $ }}{{ end }}", ".Values.list[].text"},
		"range with variables":   {"{{ range $k, $v := .Values.list }}{{ tpl $v $ }}{{ end }}", ".Values.list[]"},
		"a pipeline":             {"{{ tpl (.Values.extra | default \"x\" | quote) . | nindent 2 }}", ".Values.extra"},
		"printf":                 {`{{ tpl (printf "%s" .Values.extra) . }}`, ".Values.extra"},
		"index":                  {`{{ tpl (index .Values "extra") . }}`, ".Values.extra"},
		"the registry in a dict": {`{{ tpl .Values.extra (dict "r" .Application.Package.Registry) }}`, ".Values.extra"},
		"merged with the root":   {`{{ tpl .Values.extra (merge (dict "a" 1) .) }}`, ".Values.extra"},
		"set in a dict":          {`{{ $d := dict "a" 1 }}{{ $_ := set $d "root" . }}{{ tpl .Values.extra $d }}`, ".Values.extra"},
		"in an else":             {"{{ if .Values.a }}{{ else }}{{ tpl .Values.extra . }}{{ end }}", ".Values.extra"},
		"output of an include":   {`{{ define "x" }}{{ .Values.extra }}{{ end }}{{ tpl (include "x" .) . }}`, ".Values.extra"},
		"output of another tpl":  {"{{ tpl (tpl .Values.extra (dict)) . }}", ".Values.extra"},
	} {
		t.Run(name, func(t *testing.T) {
			assert.Equal(t, []string{"templates/a.yaml:3 " + c.setting}, findIn("-- templates/a.yaml --\na: b\n\n"+c.text+"\n"))
		})
	}
}

func TestOtherCallsOfTplAreFine(t *testing.T) {
	for name, text := range map[string]string{
		"a constant":                  `{{ tpl "{{ .Values.extra }}" . }}`,
		"a file":                      `{{ tpl (.Files.Get "x") . }}`,
		"a file that a setting names": `{{ tpl (.Files.Get .Values.extra) . }}`,
		"a value of the package":      "{{ tpl .Values.internal.text . }}",
		"without the root":            `{{ tpl .Values.extra (dict "name" .Application.Instance.Name) }}`,
		"with the release":            "{{ tpl .Values.extra .Release }}",
		"a comparison":                `{{ tpl (ternary "a" "b" (eq .Values.extra "x")) . }}`,
		"a value without tpl":         "{{ .Values.extra }}",
		"an invalid template":         "{{ tpl .Values.extra . ",
		"a missing template":          `{{ tpl (include "none" .) . }}`,
	} {
		t.Run(name, func(t *testing.T) { assert.Empty(t, findIn("-- templates/a.yaml --\n"+text+"\n")) })
	}
}

func TestHelpersAreFollowed(t *testing.T) {
	assert.Equal(t, []string{"charts/common/templates/_tpl.yaml:3 .Values.sub"}, findIn(`
-- templates/a.yaml --
{{ include "common.render" (dict "value" .Values.sub "context" $) }}
{{ include "common.render" (dict "value" "constant" "context" $) }}
-- charts/common/templates/_tpl.yaml --
{{- define "common.render" }}
{{- $text := .value | toYaml }}
{{- tpl $text .context }}
{{- end }}
`), "popular library charts do this")
	assert.Empty(t, findIn("-- templates/_helpers.tpl --\n{{ define \"unused\" }}{{ tpl .Values.extra . }}{{ end }}\n"))
	assert.Equal(t, []string{"charts/sub/templates/a.yaml:1 .Values.sub.text"},
		findIn("-- charts/sub/templates/a.yaml --\n{{ tpl .Values.text . }}\n-- charts/other/templates/a.yaml --\n{{ tpl .Values.text . }}\n"), "a sub-chart sees its part")
}

func TestTemplatesThatCallEachOtherEnd(t *testing.T) {
	text := `{{ define "a" }}{{ include "b" (dict "x" . "y" .) }}{{ end }}{{ define "b" }}{{ include "a" (dict "x" . "y" .) }}{{ end }}{{ include "a" . }}`
	assert.Empty(t, findIn("-- templates/a.yaml --\n"+text+strings.Repeat(`{{ include "b" . }}`, 3)+"\n"))
}
