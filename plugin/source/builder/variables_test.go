package builder

import (
	"cmp"
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config/tfstate"
)

func TestVariablesKeepTheirValueOrWarn(t *testing.T) {
	for _, c := range []struct{ written, use, want, warning string }{
		{`"1.10"`, `{{ .Vars.x }}`, `1.1`, `Write {{ .Vars.x | quote }}`},
		{`"1.10"`, `v{{ .Vars.x }}`, `"v1.10"`, ``},
		{`"1.10"`, `"{{ .Vars.x }}"`, `"1.10"`, ``},
		{`1.10`, `{{ quote .Vars.x }}`, `"1.10"`, ``},
		{`"a #b"`, `{{ .Vars.x }}`, `"a"`, `| quote`},
		{`[a, b]`, `{{ .Vars.x }}`, `["a b"]`, `| toJson`},
		{`[a, "1.10", 1.5, no, "no", {k: null}, []]`, `{{ .Vars.x | toJson }}`, `["a","1.10",1.5,false,"no",{"k":null},[]]`, ``},
		{`["07"]`, `{{ range .Vars.x }}{{ . }}{{ end }}`, `7`, `| quote`},
		{`no`, `{{ if .Vars.x }}a{{ end }}`, `"a"`, `counts as true`},
		{`"false"`, `a{{ if not .Vars.x }}b{{ end }}`, `"a"`, `counts as true`},
		{`no`, `{{ if eq .Vars.x "no" }}a{{ end }}`, `"a"`, ``},
		{`false`, `{{ .Vars.x | default true }}`, `false`, ``},
		{`1`, `{{ .Vars.other.key | default 3 }}`, `3`, ``},
		{`{v: 1.10, m: {1.10: a}}`, `{{ index .Vars.x.m .Vars.x.v }}`, `"a"`, ``},
	} {
		file, err := parseWithVariable(c.written, c.use)
		require.NoError(t, err, c)
		values, err := chart.ReadInline(file.Tazuna.Spec.Manifests[0].Options.(*helmOptions).values, "")
		require.NoError(t, err)
		assert.JSONEq(t, c.want, tfstate.JSON(values["v"]), c)
		assert.Contains(t, fmt.Sprint(file.Warnings), cmp.Or(c.warning, "[]"), c)
	}
}

func TestMistakesBesideVariablesNameTheirLine(t *testing.T) {
	_, err := parseWithVariable("1", `{{ required "set the tag" .Vars.tag }}`)
	assert.Regexp(t, "tazuna.yaml:9: .*set the tag", err)
	_, err = parseWithVariable("1", "{{ if .Vars.x }}\n\n{{ end }}\n        w: a: b")
	assert.Regexp(t, "^tazuna.yaml:12: ", err)
}

func parseWithVariable(written, use string) (*config.File, error) {
	const text = "spec:\n  environments: {prod: {vars: {x: %s}}}\n  manifests:\n  - name: a\n    type: helm\n    path: a\n    helm:\n      values:\n        v: %s\n"
	return config.Parse(fmt.Appendf(nil, text, written, use), "tazuna.yaml", config.LoadOptions{Environment: "prod", Types: ConfigTypes()})
}
