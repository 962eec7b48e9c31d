package repository

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

func TestFindLeavesOutWhatOthersInclude(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name  string
		files map[string]string
		want  []Manifest
	}{
		{"overlays without their base and components", map[string]string{
			"web/base/kustomization.yaml":          "resources: [deployment.yaml]",
			"web/tls/kustomization.yaml":           "kind: Component",
			"web/overlays/prod/kustomization.yaml": "resources:\n- ../../base/\n# - ../dev",
			"web/overlays/dev/kustomization.yml":   `bases: ["../../base"]`,
		}, []Manifest{{"web-dev", "kustomize", "web/overlays/dev"}, {"web-prod", "kustomize", "web/overlays/prod"}}},
		{"a kustomization in the root, and its chart", map[string]string{
			"kustomization.yaml": "helmCharts: [{name: db}]", "charts/db/Chart.yaml": "name: db",
		}, []Manifest{{"shop", "kustomize", "."}}},
		{"charts without subcharts, dependencies and libraries", map[string]string{
			"charts/API/Chart.yaml": "dependencies: [{repository: 'file://../cache'}]", "charts/API/charts/db/Chart.yaml": "",
			"charts/cache/Chart.yaml": "", "charts/common/Chart.yaml": "type: library", "old/api/Chart.yaml": "",
		}, []Manifest{{"api", "helm", "charts/API"}, {"api-2", "helm", "old/api"}}},
		{"a helmfile without its charts and helmfiles", map[string]string{
			"helmfile.yaml.gotmpl":  "helmfiles: [teams/*/helmfile.yaml]\nreleases:\n- chart: ./web\n  name: {{ .Environment.Name }}",
			"teams/a/helmfile.yaml": "", "web/Chart.yaml": "",
		}, []Manifest{{"shop", "helmfile", "helmfile.yaml.gotmpl"}}},
		{"files with a byte order mark", map[string]string{
			"base/kustomization.yaml": "", "prod/kustomization.yaml": fixture.UTF16("resources: [../base]"),
			"tls/kustomization.yaml": "\ufeffkind: Component",
		}, []Manifest{{"prod", "kustomize", "prod"}}},
		{"directories of other tools", map[string]string{".git/a/Chart.yaml": "", "node_modules/a/Chart.yaml": "", "README.md": ""}, nil},
	} {
		dir := fstest.MapFS{}
		for name, text := range test.files {
			dir[name] = &fstest.MapFile{Data: []byte(text)}
		}
		found, err := Find(dir, "shop")
		require.NoError(t, err, test.name)
		assert.Equal(t, test.want, found, test.name)
	}
}

func TestDoubtsAboutOneCluster(t *testing.T) {
	for paths, want := range map[string]string{
		"api/overlays/prod web/overlays/prod charts/db": "^$",
		"api/overlays/prod web-dev":                     "several environments",
		"clusters/east/apps clusters/west/infra":        "several environments",
		"apps/web apps/base/db":                         "a base",
		"a b c d e f g h i j k":                         "11 manifests",
	} {
		var all []Manifest
		for path := range strings.FieldsSeq(paths) {
			all = append(all, Manifest{Path: path})
		}
		assert.Regexp(t, want, FindClusterConflict(all), paths)
	}
}
