package input

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/registry"
)

func TestUnreadableStateIsNoMistakeInTheFiles(t *testing.T) {
	const start = `apiVersion: tazuna.pepabo.com/v1
kind: Tazuna
spec:
  tfstates: [{name: s, backend: {type: local, local: {path: state.json}}}]
  providers: [{name: tf, type: tfstate, tfstate: {source: s}}]
  manifests:
  - `
	for name, manifest := range map[string]string{
		"template": `{name: a, type: yaml, path: {{ tfstate "s" "output.id" }} }`,
		"helmfile": "{name: a, type: helmfile, path: helmfile.yaml, helmfile: {vars: {id: {from: tfstate, tfstate: {source: s, address: output.id}}}}}",
		"provider": "{name: a, type: genesissecret, path: secret.yaml}",
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			write := func(file, text string) { require.NoError(t, os.WriteFile(file, []byte(text), 0o600)) }
			write(DefaultFile, start+manifest)
			write("helmfile.yaml", "releases: []")
			write("secret.yaml", "spec: {provider: tf, secrets: [{items: {output.id: {mapTo: A}}}], outputs: [{kubernetesSecret: {name: db}}]}")

			err := buildDefaultFile(t)
			require.ErrorContains(t, err, "read tfstate s")
			assert.True(t, builder.IsUnavailable(err))

			write("state.json", `{"version": 4}`)
			err = buildDefaultFile(t)
			require.ErrorContains(t, err, "output.id is missing")
			assert.False(t, builder.IsUnavailable(err))
		})
	}
}

func buildDefaultFile(t *testing.T) error {
	t.Helper()
	loader := &Loader{Host: host.Host{
		Getenv:     func(string) string { return "" },
		Notify:     func(host.Notice) {},
		Registries: func(_, _ bool) (registry.Options, error) { return registry.Options{}, nil },
		Namespace:  func(host.Defaults) (string, error) { return "shop", nil },
	}}
	l, err := loader.Load(Source{})
	if err != nil {
		return err
	}
	_, err = loader.Build(t.Context(), l, BuildOptions{})
	return err
}
