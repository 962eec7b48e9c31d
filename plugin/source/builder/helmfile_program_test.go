package builder

import (
	"fmt"
	"os/exec"
	"runtime"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/secretsource"
)

func TestHelmfileProgramSeesThousandsOfKinds(t *testing.T) {
	if _, err := exec.LookPath("helmfile"); err != nil || runtime.GOOS == "windows" {
		t.Skip("needs helmfile and a shell: run `make test` with micromamba")
	}
	t.Setenv("HOME", t.TempDir())
	dir := files(t, `
-- helmfile.yaml --
environments: {default: {kubeContext: here}}
---
releases: [{name: web, chart: ./template}]
-- template/Chart.yaml --
{apiVersion: v2, name: web, version: 1.0.0}
-- template/templates/all.yaml --
apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data:
  has: "{{ range list 0 4999 5000 }}{{ $.Capabilities.APIVersions.Has (print "compute.provider.example.com/v1/Kind" .) }} {{ end }}"
`)
	served := chart.Capabilities{KubeVersion: "v1.33.0"}
	for i := range 5000 {
		served.APIVersions = append(served.APIVersions, fmt.Sprint("compute.provider.example.com/v1/Kind", i))
	}
	b := Builder{Cluster: &answers{served: served}, Context: "here", Run: secretsource.RunCommand}
	r, err := b.Build(t.Context(), entry(t, dir, "{name: h, type: helmfile, path: helmfile.yaml, helmfile: {allowProgram: true}}"))
	require.NoError(t, err)
	require.Len(t, r.Objects, 1)
	assert.Equal(t, map[string]any{"has": "true true false "}, r.Objects[0].Body["data"])
}
