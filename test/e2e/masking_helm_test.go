package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// leakyChart repeats a value with a secret name, a value of its Secret and one of a hook's Secret in plain places. Its
// namespace is also the user, the database and a part of the image.
const leakyChart = `{{- $all := printf "%s %s %s" .Values.password .Values.plain .Values.hooked }}
{apiVersion: v1, kind: Secret, metadata: {name: own}, stringData: {a: {{ .Values.plain }}, user: {{ .Release.Namespace }}, db: {{ .Release.Namespace }}}}
---
apiVersion: v1
kind: Secret
metadata: {name: hook, annotations: {helm.sh/hook: pre-install, helm.sh/hook-delete-policy: hook-succeeded}}
data: {a: {{ b64enc .Values.hooked }}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: web, annotations: {copy: {{ b64enc .Values.password }}}}
data: {a: {{ .Values.password }}, b: "db://{{ .Values.plain }}", c: {{ .Values.hooked }}, open: public}
---
apiVersion: batch/v1
kind: Job
metadata: {name: job-{{ .Release.Revision }}}
spec:
  backoffLimit: 0
  template:
    metadata: {annotations: {standin.tazuna.dev/fail: "1", standin.tazuna.dev/log: "denied for {{ $all }}"}}
    spec: {restartPolicy: Never, containers: [{name: a, image: "{{ .Release.Namespace }}/a:1", args: [{{ .Values.plain }}]}]}
`

// TestMaskingOfHelmReleases plants secrets in a release of the real Helm, and runs all commands with --from helm.
func TestMaskingOfHelmReleases(t *testing.T) {
	t.Parallel()
	s := newSlowSite(t)
	repeatMasking(t, func(seed uint64) {
		w := newMasking(t, s, seed)
		w.plantInHelm(t)
		for line, wanted := range map[string]string{
			"status --view changes --all -v=8":                    "kubectl-patch",
			"status job/job-2":                                    "denied for",
			"status --tree -o json":                               "dependents",
			"logs -v=8":                                           "denied for",
			"state drift --view changes":                          "data.open",
			"state drift -o json":                                 "data.open",
			"history -o json":                                     "rotated",
			"history --revision 1 -o json":                        "public",
			"history --revision 2 --view text --context-lines=-1": "public",
			"history --revision 2 -o markdown":                    "ConfigMap",
			"history --revision 2 -o json":                        w.namespace + "/a:1",
		} {
			shown := w.exec(t, nil, append(strings.Fields(line), "--from", "helm", "-n", w.namespace)...)
			assert.Contains(t, shown.stdout, wanted, "%s: %s", line, shown.stderr)
		}
		for _, flags := range []string{
			"-o json -v=8",
			"--view changes --explain --show-ignored",
			"--reuse-values --set password=" + w.keep(w.word(12)) + " -o markdown",
			"--set password=first-new,plain=" + w.keep(w.word(12)) + ",hooked=" + w.keep(w.word(12)) + " --view text --context-lines=-1",
		} {
			shown := w.exec(t, nil, append([]string{"diff", "web", "--from", "helm", "--chart", filepath.Join(w.home, "chart")}, strings.Fields(flags)...)...)
			assert.Contains(t, shown.stdout, "job-3", "%s: %s", flags, shown.stderr)
			assert.Contains(t, shown.stdout, w.namespace+"/a:1", flags)
		}
		unmasked := w.must(t, "logs", "web", "--from", "helm", "-n", w.namespace, "--show-secrets")
		assert.NotEmpty(t, w.leak(unmasked.stdout), "the test doesn't detect the secrets")
	})
}

// plantInHelm installs and upgrades a release. It then rotates its Secret by hand, and copies the new value.
func (w *masking) plantInHelm(t *testing.T) {
	t.Helper()
	newSecret := func() string { return w.keep(w.word(12)) }
	require.NoError(t, os.MkdirAll(filepath.Join(w.home, "chart", "templates"), 0o700))
	chart := filepath.Dir(w.file(t, "chart/Chart.yaml", "{apiVersion: v2, name: web, version: 1.0.0}"))
	w.file(t, "chart/templates/all.yaml", leakyChart)
	for range 2 {
		password := newSecret()
		values := fmt.Sprintf("password=%s,plain=%s,hooked=%s", password, newSecret(), newSecret())
		done := w.site.run(t, w.env(), "helm", "upgrade", "--install", "web", chart, "-n", w.namespace, "--set", values, "--description", "rotated "+password)
		require.Zero(t, done.code, done.stderr)
	}
	w.kubectl(t, "wait", "--for=condition=Failed", "job/job-2", "--timeout=2m")
	rotated := newSecret()
	w.kubectl(t, "patch", "secret", "own", "-p", encode(m{"stringData": m{"a": rotated}}))
	w.kubectl(t, "patch", "configmap", "web", "-p", encode(m{"data": m{"a": newSecret(), "b": nil, "open": rotated, "added": newSecret()}}))
}
