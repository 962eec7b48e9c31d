package config

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const twoEnvironments = `spec:
  environments:
    staging:
      vars: {tag: 1.10, count: 2, cache: false, zones: [a], db: {host: s}}
    prod:
      context: "{{ .Environment }}-eu"
      namespace: shop
      cluster: 5f0c
      vars: {tag: "007", count: 5, cache: true, zones: [a, b], db: {host: p}}
  manifests:
`

func parseFor(environment, text string) (*File, error) {
	files := func(string) ([]byte, error) { return nil, errors.New("no such file") }
	return Parse([]byte(text), "tazuna.yaml", LoadOptions{Environment: environment, Types: testTypes(), ReadText: files})
}

func TestTemplatesSeeTheVariablesOfTheEnvironment(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ name, manifests, staging, prod string }{
		{"text stays as it is written", `  - {name: a, type: yaml, path: "v{{ .Vars.tag }}"}`, "v1.10", "v007"},
		{"a whole value", `  - {name: a, type: yaml, path: {{ .Vars.db.host }}}`, "s", "p"},
		{"a boolean", `  - {name: a, type: yaml, path: {{ if .Vars.cache }}with{{ else }}without{{ end }}}`, "without", "with"},
		{"a number", `  - {name: a, type: yaml, path: {{ if gt .Vars.count 3 }}many{{ else }}few{{ end }}}`, "few", "many"},
		{"a list", "{{- range .Vars.zones }}\n  - {name: z-{{ . }}, type: yaml, path: {{ . }}{{ $.Vars.count }}}\n{{- end }}", "a2", "b5"},
		{"a variable of the template", "{{ $db := .Vars.db }}\n  - {name: a, type: yaml, path: {{ $db.host }}}", "s", "p"},
		{"a named template", "{{ define \"p\" }}{{ .Vars.db.host }}{{ end }}\n  - {name: a, type: yaml, path: {{ template \"p\" . }}}", "s", "p"},
	} {
		for environment, want := range map[string]string{"staging": test.staging, "prod": test.prod} {
			f, err := parseFor(environment, twoEnvironments+test.manifests)
			require.NoError(t, err, test.name)
			all := f.Tazuna.Spec.Manifests
			assert.Equal(t, want, all[len(all)-1].Path, test.name)
		}
		assert.Equal(t, []string{"staging", "prod"}, Names(Environments([]byte(twoEnvironments+test.manifests))), test.name)
	}
}

func TestAnEnvironmentNamesItsCluster(t *testing.T) {
	t.Parallel()
	f, err := parseFor("prod", twoEnvironments)
	require.NoError(t, err)
	assert.Equal(t, []string{"prod-eu", "shop"}, []string{f.Environment.Context, f.Environment.Namespace})
	require.NoError(t, f.CheckCluster("prod-eu", "5f0c"))
	require.ErrorContains(t, f.CheckCluster("prod-eu", "77d0"), `context "prod-eu" is refused: environment prod needs the cluster 5f0c, found 77d0`)
	require.ErrorContains(t, f.CheckCluster("prod-eu", ""), "get namespace kube-system")
	f, err = parseFor("staging", twoEnvironments)
	require.NoError(t, err)
	require.NoError(t, f.CheckCluster("any", ""))
}

func TestMistakesWithEnvironments(t *testing.T) {
	t.Parallel()
	const useFlag = "tazuna.yaml depends on the environment: use -e with one of staging, prod\nwithout -e: "
	for _, test := range []struct{ name, environment, text, want string }{
		{"a missing variable", "prod", twoEnvironments + "  - {{ .Vars.tga }}", `tazuna.yaml:11: environment prod has no variable tga; did you mean`},
		{"a variable without -e", "", twoEnvironments + "  - {{ .Vars.tag }}", useFlag + "tazuna.yaml:11: the variable tag is not set"},
		{"a name without -e", "", twoEnvironments + "  - {name: a-{{ .Environment }}, type: yaml, path: a}", useFlag},
		{"a mistyped -e", "prdo", twoEnvironments + "  - {{ .Vars.tag }}", `-e names the unknown environment "prdo"; did you mean`},
		{"a name that no template can use", "a", "spec: {environments: {a: {vars: {a-b: c}}}}", `wanted a name of letters, digits and _, found "a-b"`},
		{"an invalid namespace", "a", "spec: {environments: {a: {namespace: A_B}}}", "spec.environments.a.namespace"},
	} {
		_, err := parseFor(test.environment, test.text)
		require.ErrorContains(t, err, test.want, test.name)
	}
}

func TestAnIncludedFileSeesVariablesButSetsNoContext(t *testing.T) {
	t.Parallel()
	parse := func(included string) (*File, error) {
		return Parse([]byte(twoEnvironments+"  - includes: [{path: more.yaml}]"), "tazuna.yaml", LoadOptions{
			Environment: "prod", Types: testTypes(), ReadText: func(string) ([]byte, error) { return []byte(included), nil },
		})
	}
	f, err := parse("spec: {manifests: [{name: a, type: yaml, path: {{ .Vars.db.host }}}]}")
	require.NoError(t, err)
	assert.Equal(t, "p", f.Tazuna.Spec.Manifests[0].Path)
	_, err = parse("spec: {environments: {prod: {context: other}}}")
	require.ErrorContains(t, err, "context: can't be set in an included file: set it in tazuna.yaml")
}
