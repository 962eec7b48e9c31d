//go:build unix

package runtime

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
)

// program is a compiled program without hooks. It reports ready once a file exists.
const program = `package main

import (
	"fmt"
	"os"
)

func main() {
	if len(os.Args) < 3 || os.Args[1] != "hook" {
		os.Exit(1)
	}
	switch os.Args[2] {
	case "list":
		fmt.Println("Found 0 items:")
	case "config":
		fmt.Println(` + "`" + `{"version": "v1", "hooks": [], "readiness": {"configVersion": "v1", "metadata": {"name": "readiness"}, "schedule": [{"name": "often", "crontab": "* * * * * *"}]}}` + "`" + `)
	case "ready":
		if _, err := os.Stat(%q); err != nil {
			fmt.Fprintln(os.Stderr, "the store is not up")
			os.Exit(1)
		}
	}
}
`

// build compiles program.
func build(t *testing.T, file string) string {
	t.Helper()
	dir := t.TempDir()
	source, built := filepath.Join(dir, "main.go"), filepath.Join(dir, "probe")
	require.NoError(t, os.WriteFile(source, fmt.Appendf(nil, program, file), 0o600))
	c := exec.CommandContext(t.Context(), "go", "build", "-trimpath", "-o", built, source)
	c.Env = append(os.Environ(), "CGO_ENABLED=0")
	out, err := c.CombinedOutput()
	require.NoError(t, err, string(out))
	data, err := os.ReadFile(built)
	require.NoError(t, err)
	return string(data)
}

// TestReadinessProgramSetsCondition: the program runs after an apply and on its schedule. "Not ready" is
// a valid answer. It blocks nothing and causes no retries.
func TestReadinessProgramSetsCondition(t *testing.T) {
	w := newTestbed(t)
	up := filepath.Join(t.TempDir(), "up")
	w.pack("v1.0.0", map[string]string{"hooks/probe": build(t, up)})
	w.pack("v1.1.0", nil)
	shop := w.desired("shop", "v1.0.0")
	w.start(shop)
	w.ready(shop)
	w.waitFor("the package isn't ready", func() bool { return w.condition(shop, status.IsReady).Status == metav1.ConditionFalse })
	c := w.condition(shop, status.IsReady)
	assert.Equal(t, status.ReasonReadinessProbeFailed, c.Reason)
	assert.Contains(t, c.Message, "the store is not up")
	assert.Equal(t, metav1.ConditionTrue, w.condition(shop, status.HooksProcessed).Status, "no hook has failed")
	for _, task := range w.Queues(shop.InstanceName()).Queues[shop.InstanceName()+"/ready"].Tasks {
		assert.Empty(t, task.Error)
	}

	require.NoError(t, os.WriteFile(up, nil, 0o600))
	w.waitFor("the package is ready", func() bool { return w.condition(shop, status.IsReady).Status == metav1.ConditionTrue })
	require.NoError(t, os.Remove(up))
	w.waitFor("the package isn't ready again", func() bool { return w.condition(shop, status.IsReady).Status == metav1.ConditionFalse })

	// The new version has no such program, so the condition is removed.
	shop.Version = "v1.1.0"
	w.update(shop)
	w.ready(shop)
	assert.Equal(t, metav1.ConditionUnknown, w.condition(shop, status.IsReady).Status)
	assert.Empty(t, w.condition(shop, status.IsReady).Reason)
	w.waitRemoved(shop)
}
