package builder

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
)

func TestMaySkipBuildsWhatAffectsOthers(t *testing.T) {
	dir := files(t, `
-- plain/kustomization.yaml --
resources: [a.yaml]
-- plain/a.yaml --
{apiVersion: v1, kind: Secret, metadata: {name: a}, stringData: {a: from-a-variable}, data: {b: ZW5jb2RlZA==}}
-- rules/kustomization.yaml --
resources: [../plain, a.yaml]
-- rules/a.yaml --
{apiVersion: kapp.k14s.io/v1alpha1, kind: Config, metadata: {name: rules}, diffMaskRules: [{path: [data], resourceMatchers: [{allMatcher: {}}]}]}
-- patched/kustomization.yaml --
resources: [../plain]
patches: [{path: label.yaml}]
-- patched/label.yaml --
{apiVersion: v1, kind: Secret, metadata: {name: a, labels: {kapp.k14s.io/config: ""}}}
-- encrypted/kustomization.yaml --
secretGenerator: [{name: a, files: [a.txt]}]
-- encrypted/a.txt --
ENC[AES256_GCM,data:a]
`)
	for name, c := range map[string]struct {
		manifest  Manifest
		vars      override.Vars
		isSkipped bool
	}{
		"kustomization":            {manifest: kustomizeAt("plain"), isSkipped: true},
		"file":                     {manifest: yamlAt("plain/a.yaml"), vars: override.Vars{"a": "unused"}, isSkipped: true},
		"value of a variable":      {manifest: yamlAt("plain/a.yaml"), vars: override.Vars{"a": "from-a-variable"}},
		"encoded variable":         {manifest: kustomizeAt("plain"), vars: override.Vars{"a": "encoded"}},
		"file with rules":          {manifest: yamlAt("rules/a.yaml")},
		"kustomization with rules": {manifest: kustomizeAt("rules")},
		"label in a patch":         {manifest: kustomizeAt("patched")},
		"encrypted file":           {manifest: kustomizeAt("encrypted")},
	} {
		t.Run(name, func(t *testing.T) {
			c.manifest.Path = filepath.Join(dir, c.manifest.Path)
			r, err := Builder{MaySkip: true, Overrides: override.Overrides{Vars: c.vars}}.Build(t.Context(), c.manifest)
			require.NoError(t, err)
			assert.Equal(t, c.isSkipped, r.IsIncomplete)
			assert.Equal(t, c.isSkipped, len(r.Objects)+len(r.Rules.Rules()) == 0)
		})
	}
}
