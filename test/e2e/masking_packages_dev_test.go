package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// lookupTemplate copies the password of a Secret that doesn't belong to the package into a file of a ConfigMap.
const lookupTemplate = `{{- $login := lookup "v1" "Secret" .Release.Namespace "database" }}
apiVersion: v1
kind: ConfigMap
metadata: {name: d8a-{{ .Application.Instance.Name }}-lookup}
data:
  app.ini: |
    password = {{ if $login }}{{ $login.data.password | b64dec }}{{ end }}
    pool = 10
`

// crashTemplate has a container that prints the same password, and doesn't refer to its Secret.
const crashTemplate = `{{- $login := lookup "v1" "Secret" .Release.Namespace "database" }}
apiVersion: apps/v1
kind: Deployment
metadata: {name: d8a-test-worker}
spec:
  selector: {matchLabels: {app: worker}}
  template:
    metadata:
      labels: {app: worker}
      annotations:
        standin.tazuna.dev/fail: "2"
        standin.tazuna.dev/log: "panic: login refused: {{ if $login }}{{ $login.data.password | b64dec }}{{ end }}"
    spec: {containers: [{name: worker, image: example.com/worker:1}]}
`

// setLookedUp gives the Secret of lookupTemplate a new password.
func (w *packagesMasking) setLookedUp(t *testing.T, password string) {
	t.Helper()
	secret := m{
		"apiVersion": "v1",
		"kind":       "Secret",
		"metadata":   m{"name": "database"},
		"stringData": m{"password": w.keep(password)},
	}
	w.kubectl(t, "apply", "--server-side", "-f", w.file(t, "database.json", encode(secret)))
}

// runDev edits a package under "packages dev". It checks the output, and that of each debugging command.
func (w *packagesMasking) runDev(t *testing.T) {
	t.Helper()
	dir := filepath.Join(w.home, "shop")
	log := filepath.Join(w.home, "dev.log")
	saves := 0
	awaitSave := func(want string) {
		saves++
		pattern := fmt.Sprintf("(?s)Save %d %s", saves, want)
		require.EventuallyWithT(t, func(t *assert.CollectT) {
			output, err := os.ReadFile(log)
			require.NoError(t, err)
			assert.Regexp(t, pattern, string(output))
		}, patienceOfPackages, waitPause)
	}
	w.must(t, "packages", "init", "shop", "--dir", dir)
	template := filepath.Join(dir, "templates", "lookup.yaml")
	writeExample(t, template, lookupTemplate)
	writeExample(t, filepath.Join(dir, "hooks", "print.sh"), printingHook)
	env := []string{"XDG_RUNTIME_DIR=" + fixture.SocketDir(t)}
	stop := w.start(t, log, env, "packages", "dev", dir, "-n", w.namespace)
	awaitSave("is ready")
	require.NotEmpty(t, w.leak(w.kubectl(t, "get", "configmap", "d8a-test-lookup", "-o", "yaml")))

	writeExample(t, template, strings.Replace(lookupTemplate, "pool = 10", "pool = 20", 1))
	awaitSave("is ready.*d8a-test-lookup")
	w.setLookedUp(t, w.word(16))
	w.askDev(t, env, dir) // the live object has the previous password
	writeExample(t, template, crashTemplate)
	awaitSave("failed.*login refused")
	stop()
	output, err := os.ReadFile(log)
	require.NoError(t, err)
	w.clean(t, "the output of dev", string(output))
}

// printingHook prints the ConfigMap of lookupTemplate.
const printingHook = `#!/bin/sh
[ "$1" != --config ] || exec echo '{"configVersion": "v1", "afterHelm": 1, "kubernetes": [{"name": "maps",
  "kind": "ConfigMap", "nameSelector": {"matchNames": ["d8a-test-lookup"]}, "executeHookOnEvent": []}]}'
cat "$BINDING_CONTEXT_PATH"
`

func (w *packagesMasking) askDev(t *testing.T, env []string, dir string) {
	t.Helper()
	for _, command := range []string{
		"dump", "queue", "snapshots -o yaml", "render", "diff", "diff --view=server -o json", "values", "explain",
		"status", "history", "events", "logs", "logs --workloads", "hooks runs -o yaml",
	} {
		args := append(strings.Fields("packages "+command), w.namespace+".test")
		result := w.site.run(t, append(w.env(), env...), "kubectl-tazuna", args...)
		assert.NotContains(t, result.stderr, "error:", command)
		w.clean(t, command+" under dev", result.stdout+result.stderr)
	}
	w.exec(t, env, "packages", "hooks", "replay", w.namespace+".test", "--bundle", dir)
}
