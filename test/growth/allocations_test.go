package growth

import (
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// The tests of this package don't run in parallel, since they count the allocations of the whole process.

// countBytes runs the plugin in this process, and returns the bytes that it allocates.
func countBytes(t *testing.T, wantCode int, args ...string) float64 {
	t.Helper()
	env := cli.SystemEnv("test", func(int) {})
	env.Out, env.ErrOut = io.Discard, io.Discard
	// Two collections empty every sync.Pool, so that each run pays the same for its buffers.
	runtime.GC()
	runtime.GC()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	code, message := env.Execute(command.NewRoot(env), args)
	runtime.ReadMemStats(&after)
	require.Equal(t, wantCode, code, message)
	return float64(after.TotalAlloc - before.TotalAlloc)
}

func writeObjects(t *testing.T, s Shape, size, version int) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "objects.yaml")
	require.NoError(t, os.WriteFile(path, []byte(s.Objects(size, version)), 0o600))
	return path
}

// checkGrowth compares the cost of one more item at two sizes, so that the fixed cost of a run hides nothing.
func checkGrowth(t *testing.T, size int, cost func(size int) float64) {
	t.Helper()
	cost(1) // fills the caches of the process
	fixed := cost(1)
	small, large := (cost(size)-fixed)/float64(size-1), (cost(5*size)-fixed)/float64(5*size-1)
	assert.Less(t, large/small, 2.0, "bytes for each item: %.0f with %d items, and %.0f with five times as many", small, size, large)
}

func TestComparingFilesAllocatesInProportion(t *testing.T) {
	if testing.Short() {
		t.Skip("runs in make test-stress")
	}
	t.Setenv("KUBECONFIG", os.DevNull)
	for _, s := range append(LargeObjects(), ManyObjects()...) {
		for _, view := range Views() {
			t.Run(s.Name+" "+view, func(t *testing.T) {
				checkGrowth(t, s.Size/4, func(size int) float64 {
					return countBytes(t, 1, "diff", "-n", "shop", view, "-f", writeObjects(t, s, size, 2), "--against", writeObjects(t, s, size, 1))
				})
			})
		}
	}
}

func TestPlanningAllocatesInProportion(t *testing.T) {
	if testing.Short() {
		t.Skip("runs in make test-stress")
	}
	t.Setenv("KUBECONFIG", fixture.StartEmptyCluster(t)) // the CRDs of other tests would cause downloads
	t.Setenv("HOME", t.TempDir())
	for _, s := range LargeObjects() {
		t.Run(s.Name, func(t *testing.T) {
			name := "growth-" + strings.ReplaceAll(s.Name, " ", "-")
			s.text += newObject("v1", "Namespace", name, "")
			checkGrowth(t, s.Size/2, func(size int) float64 {
				countBytes(t, 0, "apply", "-n", name, "--manifest", name, "--yes", "--wait=false", "-f", writeObjects(t, s, size, 1))
				return countBytes(t, 1, "diff", "-n", name, "--manifest", name, "--view=changes", "-f", writeObjects(t, s, size, 2))
			})
		})
	}
}

func TestBuildingAllocatesInProportion(t *testing.T) {
	if testing.Short() {
		t.Skip("runs in make test-stress")
	}
	t.Setenv("KUBECONFIG", os.DevNull)
	for _, s := range append(LargeObjects(), ManyObjects()...) {
		t.Run(s.Name, func(t *testing.T) {
			checkGrowth(t, s.Size/4, func(size int) float64 {
				return countBytes(t, 0, "build", "-n", "shop", "-f", writeObjects(t, s, size, 1))
			})
		})
	}
}
