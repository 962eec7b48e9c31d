package e2e

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// shellBlocks matches the commands in a document.
var shellBlocks = regexp.MustCompile("(?ms)^```sh\n(.*?)^```$")

// TestRecipesOfCI runs every block of commands in the page on exit codes, and then a saved plan with a Secret. The directory
// has a tazuna.yaml, and there is no terminal, as in a CI job.
func TestRecipesOfCI(t *testing.T) {
	t.Parallel()
	b := newSlowSite(t).newSandbox(t, "recipes")
	blocks := shellBlocks.FindAllStringSubmatch(readText(t, filepath.Join(repository(t), "docs", "reference", "scripting.md")), -1)
	require.NotEmpty(t, blocks)
	// The guide's example is for a chart in an environment. Here it must also work with the cluster's hash key.
	withKey := shellBlocks.FindString(textBelow(t, readGuide(t, "pipelines.md"), "### Secrets in a plan"))
	withKey = strings.NewReplacer(" -e prod --keep-images", "", " --set replicas=3", "").Replace(withKey)
	withoutKey := strings.Replace(withKey, "export TAZUNA_PLAN_KEY", "UNUSED", 1)
	require.NotEqual(t, withKey, withoutKey)
	blocks = append(blocks, shellBlocks.FindStringSubmatch(withoutKey), shellBlocks.FindStringSubmatch(withKey))

	b.file(t, "tazuna.yaml", strings.ReplaceAll(`
apiVersion: tazuna.pepabo.com/v1
kind: Tazuna
spec:
  manifests:
  - {name: NAME, type: yaml, path: objects.yaml}
`, "NAME", b.namespace))
	const first = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\ndata: {mode: fast}\n"
	const login = "---\napiVersion: v1\nkind: Secret\nmetadata: {name: login}\nstringData: {password: kKq7vexlorcNt}\n"
	b.file(t, "objects.yaml", first+login)
	b.inHome(t, "kubectl tazuna apply --yes")
	b.kubectl(t, "patch", "configmap/settings", "--field-manager=tuner", "--type=merge", "-p", `{"data":{"mode":"odd"}}`)

	for _, block := range blocks {
		if _, err := exec.LookPath("jq"); err != nil && strings.Contains(block[1], " jq ") {
			t.Logf("not run (jq is missing): %s", block[1])
			continue
		}
		assert.Zero(t, b.inHome(t, block[1]), block[1])
	}
	assert.True(t, json.Valid([]byte(b.read(t, "drift.json"))))
	assert.Contains(t, b.read(t, "drift.json"), `"verdict": "drift"`)
	for _, name := range []string{"drift.json", "plan.json"} {
		assert.NotContains(t, b.read(t, name), "kKq7vexlorcNt", name)
	}
}

// inHome runs a shell script in the home directory and returns its exit code. The plugin is on its
// PATH.
func (b *sandbox) inHome(t *testing.T, script string) int {
	t.Helper()
	shell := exec.CommandContext(t.Context(), "sh", "-euc", script)
	shell.Dir = b.home
	shell.Env = append(os.Environ(), append(b.env(), "PATH="+b.bin+string(os.PathListSeparator)+os.Getenv("PATH"))...)
	out, err := shell.CombinedOutput()
	code, err := exitCode(err)
	require.NoError(t, err)
	t.Logf("%s\n%s", script, out)
	return code
}

func (b *sandbox) read(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(b.home, name))
	require.NoError(t, err)
	return string(data)
}
