package builder

import (
	"context"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// past is a History of one release.
type past struct {
	revision, helm int
	known, exists  bool
}

func (p past) Revision(Release) (int, bool)                  { return p.revision, p.known }
func (p past) Exists(context.Context, Release) (bool, error) { return p.exists, nil }

func (p past) HelmRevision(context.Context, Release) (int, error) { return p.helm, nil }

const modeChart = `
-- web/Chart.yaml --
{apiVersion: v2, name: web, version: 1.0.0}
-- web/templates/all.yaml --
apiVersion: v1
kind: ConfigMap
metadata: {name: a}
data:
  mode: {{ if .Release.IsUpgrade }}upgrade{{ else }}install{{ end }}-{{ .Release.Revision }}
  {{- if .Release.IsInstall }}
  first: value
  {{- end }}
---
{{- if .Release.IsInstall }}
apiVersion: v1
kind: Secret
metadata: {name: initial}
stringData: {password: {{ randAlphaNum 10 }}}
{{- end }}
`

func TestChartsSeeAnUpgradeOfExistingReleases(t *testing.T) {
	dir := files(t, modeChart)
	secret := object.Ref{Kind: "Secret", Name: "initial"}
	fields := []InstallOnly{
		{Ref: secret},
		{Ref: object.Ref{Kind: "ConfigMap", Name: "a"}, Paths: [][]any{{"data", "first"}}},
	}
	for name, test := range map[string]struct {
		history History
		mode    string
		objects int
		only    []InstallOnly
		exists  bool
	}{
		"no record":                          {nil, "install-1", 2, nil, false},
		"a new release":                      {past{revision: 1}, "install-1", 2, nil, false},
		"unchanged since its installation":   {past{revision: 1, known: true}, "install-1", 1, fields, true},
		"unchanged since an upgrade":         {past{revision: 3, known: true}, "upgrade-3", 1, []InstallOnly{{Ref: secret}}, true},
		"a release of Helm":                  {past{revision: 1, helm: 3, exists: true}, "upgrade-4", 1, []InstallOnly{{Ref: secret}}, true},
		"a release without recorded renders": {past{revision: 1, exists: true}, "upgrade-2", 1, []InstallOnly{{Ref: secret}}, true},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := Builder{History: test.history}.Build(t.Context(), entry(t, dir, "{name: app, type: helm, path: web}"))
			require.NoError(t, err)
			assert.Equal(t, test.mode, data(r)["mode"])
			assert.Equal(t, test.only, r.Releases[0].InstallOnly)
			assert.Equal(t, test.exists, r.Releases[0].Exists)
			assert.Len(t, r.Objects, test.objects)
			assert.Empty(t, r.Releases[0].Unanswered)
		})
	}
}

func TestInputsChangeWithChartAndValues(t *testing.T) {
	inputs := func(chart, values string) string {
		dir := files(t, chart)
		r, err := Builder{}.Build(t.Context(), entry(t, dir, "{name: app, type: helm, path: web, helm: {values: "+values+"}}"))
		require.NoError(t, err)
		return r.Releases[0].Inputs
	}
	first := inputs(modeChart, "{a: 1, b: 2}")
	assert.Equal(t, first, inputs(modeChart, "{b: 2, a: 1}"))
	assert.NotEqual(t, first, inputs(modeChart, "{a: 1}"))
	assert.NotEqual(t, first, inputs(modeChart+"# a comment\n", "{a: 1, b: 2}"))
}

func TestChartThatCanOnlyBeUpgraded(t *testing.T) {
	dir := files(t, `
-- web/Chart.yaml --
{apiVersion: v2, name: web, version: 1.0.0}
-- web/templates/all.yaml --
{{- if .Release.IsInstall }}{{ fail "give a password" }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata: {name: a}
`)
	m := entry(t, dir, "{name: app, type: helm, path: web}")
	r, err := Builder{History: past{revision: 2, known: true}}.Build(t.Context(), m)
	require.NoError(t, err)
	require.Len(t, r.Releases[0].Unanswered, 1, "nothing may be deleted")
	assert.Contains(t, r.Releases[0].Unanswered[0], "give a password")
	_, err = Builder{History: past{revision: 1}}.Build(t.Context(), m)
	assert.ErrorContains(t, err, "give a password")
}

func (past) Owns(helm.Key, map[string]any) bool       { return false }
func (past) HasWritten(helm.Key, map[string]any) bool { return false }
func (past) FindApplied(object.Ref) map[string]any    { return nil }
func (past) ListWorkloads(helm.Key) []object.Ref      { return nil }
func (past) HasOtherInputs(Release) bool              { return false }
