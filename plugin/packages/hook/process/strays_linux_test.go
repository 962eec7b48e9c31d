package process

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// killedVariable tells this test binary to run a program, so that the test can kill the binary
// in the meantime.
const killedVariable = "TAZUNA_TEST_KILLED_IN"

// TestKilledParent isn't a test of its own. TestAKilledParentLeavesNothing runs it.
func TestKilledParent(t *testing.T) {
	dir := os.Getenv(killedVariable)
	if dir == "" {
		t.Skip("run by TestAKilledParentLeavesNothing")
	}
	// The program leaves one process in its group and one outside.
	script := "sleep 600 & echo $! >>pids; setsid sleep 600 & echo $! >>pids; echo $$ >>pids; echo done >>pids; wait"
	_, err := Run(t.Context(), Command{
		Path: "/bin/sh", Args: []string{"-c", script}, Dir: dir, Env: []string{"PATH=" + os.Getenv("PATH"), "VALUES_PATH=" + dir + "/run/values.json"},
	})
	require.NoError(t, err)
}

// TestAKilledParentLeavesNothing checks that the kernel kills the program together with its
// parent, and that EndStrays kills the processes that the program started. Unrelated processes
// continue.
func TestAKilledParentLeavesNothing(t *testing.T) {
	dir := t.TempDir()
	other := exec.CommandContext(t.Context(), "sleep", "600")
	other.Env = []string{"VALUES_PATH=" + dir + "-other/run/values.json", "PATH=" + os.Getenv("PATH")}
	require.NoError(t, other.Start())
	defer func() { _ = other.Process.Kill(); _ = other.Wait() }()

	parent := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestKilledParent$", "-test.timeout=1m")
	parent.Env = append(os.Environ(), killedVariable+"="+dir)
	require.NoError(t, parent.Start())
	var pids []int
	require.Eventually(t, func() bool {
		pids = pidsIn(t, filepath.Join(dir, "pids"))
		return len(pids) == 3
	}, time.Minute, 5*time.Millisecond)
	require.NoError(t, parent.Process.Kill())
	_ = parent.Wait()

	leader := pids[2]
	require.Eventually(t, func() bool { return !lives(leader) }, time.Minute, 5*time.Millisecond, "the hook ends with its parent")
	ended, err := EndStrays(dir)
	require.NoError(t, err)
	assert.Equal(t, 2, ended)
	for _, pid := range pids {
		require.Eventually(t, func() bool { return !lives(pid) }, time.Minute, 5*time.Millisecond)
	}
	assert.True(t, lives(other.Process.Pid))
	ended, err = EndStrays(dir)
	require.NoError(t, err)
	assert.Zero(t, ended)
}

// pidsIn reads process IDs from a file that ends with "done" when it is complete.
func pidsIn(t *testing.T, path string) []int {
	t.Helper()
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	var pids []int
	for lines := bufio.NewScanner(file); lines.Scan(); {
		if lines.Text() == "done" {
			return pids
		}
		pid, err := strconv.Atoi(lines.Text())
		require.NoError(t, err)
		pids = append(pids, pid)
	}
	return nil
}

// lives reports whether a process exists and isn't a zombie.
func lives(pid int) bool {
	if syscall.Kill(pid, 0) != nil {
		return false
	}
	stat, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "stat"))
	if err != nil {
		return false
	}
	_, rest, _ := strings.Cut(string(stat), ") ")
	return !strings.HasPrefix(rest, "Z")
}
