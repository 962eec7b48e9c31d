package run

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
)

const twoManifests = `apiVersion: tazuna.pepabo.com/v1
kind: Tazuna
spec:
  manifests:
  - {name: base, type: yaml, path: base, tags: [one]}
  - {name: web, type: yaml, path: web}
`

func TestDestroySelectsRecords(t *testing.T) {
	for name, c := range map[string]struct {
		file  string // content of tazuna.yaml; empty if the file is missing
		from  input.Source
		want  []string
		fails string
	}{
		"all manifests of the file":                 {file: twoManifests, want: []string{"base", "web"}},
		"one manifest of the file":                  {file: twoManifests, from: input.Source{Manifests: []string{"web"}}, want: []string{"web"}},
		"manifests with a tag":                      {file: twoManifests, from: input.Source{Tags: []string{"one"}}, want: []string{"base"}},
		"a manifest that was removed from the file": {file: twoManifests, from: input.Source{Manifests: []string{"old"}}, want: []string{"old"}},
		"a file that can't be read":                 {file: "spec: {", from: input.Source{Manifests: []string{"old"}}, fails: "tazuna.yaml"},
		"no file and a name":                        {from: input.Source{Manifests: []string{"old"}}, want: []string{"old"}},
		"no file and no name":                       {fails: "destroy NAME"},
		"an invalid name":                           {from: input.Source{Manifests: []string{"a_b"}}, fails: "a_b"},
		"plain objects, by their record":            {from: input.Source{Files: []string{"objects.yaml"}, Manifests: []string{"m"}}, want: []string{"m"}},
		"plain objects that have no record":         {from: input.Source{Files: []string{"objects.yaml"}}, fails: "destroy NAME"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			require.NoError(t, os.WriteFile("objects.yaml", []byte("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n"), 0o600))
			if c.file != "" {
				require.NoError(t, os.WriteFile(input.DefaultFile, []byte(c.file), 0o600))
			}
			loader := &input.Loader{Host: host.Host{Version: "v1.0.0", Notify: func(n host.Notice) { t.Log(n.Text) }}}
			got, _, err := recordsToDestroy(loader, c.from)
			if c.fails != "" {
				require.ErrorContains(t, err, c.fails)
				return
			}
			require.NoError(t, err)
			assert.Equal(t, c.want, got)
		})
	}
}

func TestDestroyWithFileNeedsEnvironmentVariable(t *testing.T) {
	fromFile := &input.Loaded{File: &config.File{Path: "tazuna.yaml", Traits: config.Traits{GuardsDestroy: true}}}
	for value, allowed := range map[string]bool{"true": true, "1": true, "T": true, "": false, "false": false, "yes": false, "0": false} {
		loader := &input.Loader{Host: host.Host{Getenv: func(string) string { return value }}}
		err := checkMayDestroy(loader, fromFile)
		assert.Equal(t, allowed, err == nil, value)
		assert.Equal(t, !allowed, host.IsRefused(t.Context(), err), "a missing variable is a refusal, not a success as in the original tool")
		assert.NoError(t, checkMayDestroy(loader, input.Source{}.WithoutFiles()), "without a file no variable is needed")
	}
}
