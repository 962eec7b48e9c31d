package apply

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// disturb adds rules to the control plane that affect only this testbed's requests. They stay, since
// "fault --clear" would also remove the rules of concurrent tests.
// TAZUNA_TEST_CONTROLPLANE is its directory, TAZUNA_TEST_BIN is the directory of the programs.
func (w *testbed) disturb(t *testing.T, rules ...[]string) {
	t.Helper()
	dir, bin := os.Getenv("TAZUNA_TEST_CONTROLPLANE"), os.Getenv("TAZUNA_TEST_BIN")
	if dir == "" || bin == "" {
		t.Skip("needs a control plane: run `make test`")
	}
	for _, rule := range rules {
		args := append([]string{"fault", "--dir", dir, "--match", "user-agent=" + formatUserAgent(w.ns) + "," + rule[0]}, rule[1:]...)
		out, err := exec.CommandContext(t.Context(), filepath.Join(bin, "controlplane"), args...).CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
}

// An API server that is busy, changes its leader and cuts connections.
func TestLiveBusyServer(t *testing.T) {
	w := newTestbed(t)
	text := w.namespace()
	for i := range 40 {
		text += fmt.Sprintf("\n---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: c%d, namespace: NS}, data: {a: b}}", i)
	}
	p := w.plan(text)
	// Every rule counts the requests that match and fires on one of them.
	var rules [][]string
	for i := range 6 {
		rules = append(rules,
			[]string{fmt.Sprintf("writes=true,nth=%d", 3+7*i), "--status", "429", "--retry-after", "1"},
			[]string{fmt.Sprintf("writes=true,nth=%d", 5+7*i), "--status", "500", "--message", "etcdserver: leader changed"},
			[]string{fmt.Sprintf("writes=true,nth=%d", 6+7*i), "--cut-after"},
			[]string{fmt.Sprintf("writes=true,nth=%d", 8+7*i), "--cut"})
	}
	w.disturb(t, rules...)
	r := w.run(t.Context(), p)
	assert.Equal(t, VerdictDone, r.Verdict, "%+v", r.Objects)
	assert.Equal(t, 41, r.Counts.Created+r.Counts.Unchanged)
	w.requireEmpty(text)
}

// If the server stays unreachable, the run ends within the client's retry limit.
func TestLiveServerStaysUnreachable(t *testing.T) {
	w := newTestbed(t)
	text := w.namespace()
	for i := range 100 {
		text += fmt.Sprintf("\n---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: c%d, namespace: NS}, data: {a: b}}", i)
	}
	p := w.plan(text)
	w.disturb(t, []string{"resource=configmaps,namespace=" + w.ns + ",nth=20", "--cut", "--times", "10000"}, []string{"verb=patch,namespace=" + w.ns, "--cut"})
	begun := time.Now()
	r := w.run(t.Context(), p)
	assert.Equal(t, VerdictFailed, r.Verdict)
	assert.Less(t, time.Since(begun), 2*time.Minute)
}

// Watches that are cut repeatedly only cause more requests.
func TestLiveWatchCuts(t *testing.T) {
	w := newTestbed(t)
	text := w.namespace() + `
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, namespace: NS}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}, annotations: {standin.tazuna.dev/ready-after: 6s}}
    spec: {containers: [{name: main, image: "a:1"}]}
`
	w.disturb(t, []string{"verb=watch", "--cut-in", "1s"})
	r := w.apply(text)
	assert.Equal(t, VerdictDone, r.Verdict, "%+v", r.Objects)
	assert.True(t, of(r, "web").Ready)
	assert.Less(t, of(r, "web").Elapsed, 20*time.Second)
}
