package skeleton

import (
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

const chartHeader = "-- Chart.yaml --\napiVersion: v2\nname: web\nversion: 1.0.0\n"

func wrap(t *testing.T, archive string) (map[string][]byte, []Omitted, error) {
	t.Helper()
	var files []chart.File
	for _, f := range txtar.Parse([]byte(chartHeader + archive)).Files {
		files = append(files, chart.File(f))
	}
	c, err := chart.New(files)
	require.NoError(t, err)
	wrapped, omitted, err := FromChart(c, "web")
	byName := map[string][]byte{}
	for _, f := range wrapped {
		assert.NotContains(t, byName, f.Name)
		byName[f.Name] = f.Data
	}
	return byName, omitted, err
}

func TestSettingsAreTheKnownValuesWithSecretsMarked(t *testing.T) {
	files, _, err := wrap(t, `dependencies: [{name: db, alias: store, version: 1.0.0, condition: useStore}, {name: lib, version: 1.0.0}]
-- values.yaml --
auth: {password: "", existingSecret: "", usePasswordFile: true}
image: {pullSecrets: []}
-- templates/a.yaml --
{{ .Values.adminToken }} {{ (.Values.tls).key }}
-- charts/db/Chart.yaml --
{apiVersion: v2, name: db, version: 1.0.0}
-- charts/db/values.yaml --
{password: 1234, size: 1}
-- charts/lib/Chart.yaml --
{apiVersion: v2, name: lib, version: 1.0.0, type: library}
-- charts/lib/templates/_a.tpl --
{{ .Values.commonLabels }}
`)
	require.NoError(t, err)
	got, err := yamlio.DecodeMap(files["openapi/settings.yaml"], "settings", yamlio.Data)
	require.NoError(t, err)
	want, err := yamlio.DecodeMap([]byte(`
auth: &password {additionalProperties: true, properties: {password: {writeOnly: true}}}
db: *password
store: *password
adminToken: {writeOnly: true}
tls: {additionalProperties: true, properties: {key: {writeOnly: true}}}
image: {}
commonLabels: {}
useStore: {}
global: {}
nameOverride: {}
`), "want", yamlio.Data)
	require.NoError(t, err)
	assert.Equal(t, want, got["properties"])
}

func TestFilesOfAChartNeverBecomeHooks(t *testing.T) {
	const hooks = "-- hooks/a --\n#!/bin/sh\n-- hooks/b --\n-- package.yaml --\n"
	files, omitted, err := wrap(t, hooks)
	require.NoError(t, err)
	assert.NotContains(t, files, "hooks/a")
	assert.Equal(t, []Omitted{{"hooks/", "packages reserve this name"}, {"package.yaml", "packages reserve this name"}}, omitted)
	_, _, err = wrap(t, hooks+"-- templates/a.yaml --\n{{ .Files.Get \"hooks/a\" }}\n")
	require.ErrorContains(t, err, "chart web reads hooks/, but packages reserve this name")
	_, _, err = wrap(t, "type: library\n")
	assert.ErrorContains(t, err, "is a library")
}

func TestOnlyALowerBoundOfKubernetesBecomesARequirement(t *testing.T) {
	for constraint, want := range map[string]any{
		">=1.23.0-0":        map[string]any{"kubernetes": map[string]any{"constraint": ">= 1.23"}},
		">= 1.23, < 1.35.0": nil, "~1.30": nil, "": nil,
	} {
		assert.Equal(t, want, describeChart(chart.Metadata{KubeVersion: constraint}, "web")["requirements"], constraint)
	}
}
