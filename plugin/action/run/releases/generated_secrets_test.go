package releases

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/ruletest"
)

// buildSecret renders a chart whose only object is a Secret.
func buildSecret(t *testing.T, annotations, password string) Set {
	t.Helper()
	dir := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(dir, "templates"), 0o700))
	for name, text := range map[string]string{
		"Chart.yaml": "{apiVersion: v2, name: web, version: 1.0.0}",
		"templates/secret.yaml": "apiVersion: v1\nkind: Secret\nmetadata: {name: db, annotations: {" + annotations + "}}\n" +
			"stringData:\n  password: '" + password + "'\n",
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	manifest, err := builder.ChartFlags{Name: dir, Release: "web"}.Manifest()
	require.NoError(t, err)
	result, err := builder.Builder{}.Build(t.Context(), manifest)
	require.NoError(t, err)
	return newSet(result)
}

func TestRulesForGeneratedSecrets(t *testing.T) {
	const random, hook, old = "{{ randAlphaNum 16 }}", "helm.sh/hook: pre-install", "b2xk"
	live := fixture.Objects(t, "{apiVersion: v1, kind: Secret, metadata: {name: db}, data: {password: "+old+"}}")[0]
	type outcome struct {
		warnings  int
		keepsLive bool
	}
	for name, c := range map[string]struct {
		annotations, password string
		want                  outcome
	}{
		"an object with a random value": {"", random, outcome{warnings: 1}},
		"an object with a fixed value":  {"", "chosen", outcome{}},
		"a hook with a random value":    {hook, random, outcome{warnings: 1}},
		"a hook with a fixed value":     {hook, "chosen", outcome{}},
		"a hook with a keep mark":       {hook + ", helm.sh/resource-policy: keep", random, outcome{keepsLive: true}},
	} {
		charts := buildSecret(t, c.annotations, c.password)
		rule := charts.CheckGeneratedHooks
		var start plan.Plan
		for _, o := range charts.Results[0].Objects {
			rule = planner.RefuseWrites(charts.CheckGeneratedSecrets)
			request := plan.Request{Send: object.FoldStringData(o.Body)}
			start.Objects = append(start.Objects, &plan.Object{Manifest: "web", Ref: o.Ref(), Op: plan.OpUpdate, Live: live.Body, Request: request})
		}
		p, err := ruletest.Finish(t, start, rule, live)
		require.NoError(t, err, name)
		var got outcome
		for _, f := range p.Remarks {
			if f.Severity == plan.SeverityWarning {
				got.warnings++
			}
		}
		for _, h := range charts.Results[0].Releases[0].Hooks {
			got.keepsLive = fields.TextAt(object.FoldStringData(h.Object.Body), "data", "password") == old
		}
		assert.Equal(t, c.want, got, name)
	}
}
