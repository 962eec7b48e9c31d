package lint

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestConfigLowersRules(t *testing.T) {
	const all = "warning docs, error icon, error icon, error instance-prefix, error scope, warning service-port"
	for text, want := range map[string]string{
		"version: '1'": all,
		"static: {linters: {templates: {rules: {service-port: {impact: error}, 'null': {impact: warn}, vpa: {impact: ignored}}}}}":                                             all,
		"remote: {bundle: {linters: {templates: {impact: ignored}}}}":                                                                                                          all,
		"static: {linters: {templates: {impact: ignored}, icon: {impact: ignored}}}":                                                                                           "warning docs, error scope",
		"linters: {templates: {impact: ignored}, icon: {impact: warn}, docs: {rules: {readme: {impact: ignored}}}}":                                                            "warning icon, warning icon, error scope",
		"static: {linters: {icon: {rules: {size: {impact: ignored}}}, templates: {impact: warn, rules: {instance-prefix: {impact: error}, service-port: {impact: ignored}}}}}": "warning docs, error icon, warning instance-prefix, error scope",
	} {
		p := with(t, "{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {ports: [{targetPort: 80}]}}\n---\n"+
			"{apiVersion: v1, kind: Namespace, metadata: {name: d8a-test-a}}")
		p.Files = fstest.MapFS{"icon.png": {Data: make([]byte, maxIconBytes+1)}}
		config, mistakes := ParseConfig([]byte(text), ConfigFile, false)
		assert.Empty(t, mistakes, text)
		p.Config = config
		var got []string
		for _, f := range Check(p) {
			got = append(got, string(f.Severity)+" "+f.Rule)
		}
		assert.Equal(t, want, strings.Join(got, ", "), text)
	}
}

func TestBuiltPackagesUseTheRemoteScope(t *testing.T) {
	config, _ := ParseConfig([]byte("static: {linters: {docs: {impact: warn}}}\nremote: {bundle: {linters: {icon: {impact: warn}}}}"), ConfigFile, true)
	assert.Equal(t, Config{"icon": impactWarn}, config)
}

func TestMistakesInTheConfig(t *testing.T) {
	for text, want := range map[string]string{
		"static:\n  linters: {docs: {impact: off-ish}}":                `:2: error: static.linters.docs.impact: wanted error, warn, ignored; found "off-ish"`,
		"linters: {templates: {rules: {servce-port: {impact: warn}}}}": "did you mean",
		"linters: {templates: {rules: {scope: {impact: warn}}}}":       `warning: linters.templates.rules: "scope" can't be configured here`,
		"static: [": ": error: ",
	} {
		_, mistakes := ParseConfig([]byte(text), ConfigFile, false)
		require.Len(t, mistakes, 1, text)
		assert.Contains(t, mistakes[0].String(), want)
	}
	for _, empty := range []string{"", "# nothing\n", "static:\n"} {
		_, mistakes := ParseConfig([]byte(empty), ConfigFile, false)
		assert.Empty(t, mistakes)
	}
}

func TestFindConfigTakesTheNearest(t *testing.T) {
	top := t.TempDir()
	dir := filepath.Join(top, "a", "b")
	require.NoError(t, os.MkdirAll(dir, 0o700))
	for _, in := range []string{top, dir} {
		require.NoError(t, os.WriteFile(filepath.Join(in, ConfigFile), nil, 0o600))
		found, err := FindConfig(dir)
		require.NoError(t, err)
		assert.Equal(t, filepath.Join(in, ConfigFile), found)
	}
}
