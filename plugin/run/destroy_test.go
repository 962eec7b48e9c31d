package run

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/config"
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
		from  Source
		want  []string
		fails string
	}{
		"all manifests of the file":                 {file: twoManifests, want: []string{"base", "web"}},
		"one manifest of the file":                  {file: twoManifests, from: Source{Manifests: []string{"web"}}, want: []string{"web"}},
		"manifests with a tag":                      {file: twoManifests, from: Source{Tags: []string{"one"}}, want: []string{"base"}},
		"a manifest that was removed from the file": {file: twoManifests, from: Source{Manifests: []string{"old"}}, want: []string{"old"}},
		"a file that can't be read":                 {file: "spec: {", from: Source{Manifests: []string{"old"}}, fails: "tazuna.yaml"},
		"no file and a name":                        {from: Source{Manifests: []string{"old"}}, want: []string{"old"}},
		"no file and no name":                       {fails: "--manifest NAME"},
		"an invalid name":                           {from: Source{Manifests: []string{"a/b"}}, fails: "a/b"},
		"plain objects, by their record":            {from: Source{Files: []string{"objects.yaml"}, Manifests: []string{"m"}}, want: []string{"m"}},
		"plain objects that have no record":         {from: Source{Files: []string{"objects.yaml"}}, fails: "--manifest NAME"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			require.NoError(t, os.WriteFile("objects.yaml", []byte("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n"), 0o600))
			if c.file != "" {
				require.NoError(t, os.WriteFile(DefaultFile, []byte(c.file), 0o600))
			}
			h := &Host{Version: "v1.0.0", Notify: func(n Notice) { t.Log(n.Text) }}
			got, _, err := h.recordsToDestroy(c.from)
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
	fromFile := &Loaded{File: &config.File{Path: "tazuna.yaml"}}
	for value, allowed := range map[string]bool{"true": true, "1": true, "T": true, "": false, "false": false, "yes": false, "0": false} {
		h := &Host{Getenv: func(string) string { return value }}
		err := h.checkMayDestroy(fromFile)
		assert.Equal(t, allowed, err == nil, value)
		assert.Equal(t, !allowed, isRefused(t.Context(), err), "a missing variable is a refusal, not a success as in the original tool")
		assert.NoError(t, h.checkMayDestroy(&Loaded{}), "without a file no variable is needed")
	}
}
