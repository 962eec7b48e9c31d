package process

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// supervise runs a script under Supervise. As a subreaper, this process inherits orphans like
// process 1. These tests must not run in parallel with tests that start processes.
func supervise(ctx context.Context, t *testing.T, script string) int {
	t.Helper()
	require.NoError(t, unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0))
	defer func() { require.NoError(t, unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 0, 0, 0, 0)) }()
	code, err := Supervise(ctx, "/bin/sh", []string{"sh", "-c", script}, []string{"PATH=" + os.Getenv("PATH")})
	require.NoError(t, err)
	return code
}

// BusyBox's timeout leaves such an orphan behind on every call. A zombie keeps its entry in /proc.
func TestSuperviseReapsOrphansOfOtherProcessGroups(t *testing.T) {
	assert.Equal(t, 3, supervise(t.Context(), t, `
		orphan=$(setsid sh -c 'sleep 0.1; exit 7' >/dev/null & echo $!)
		for _ in $(seq 600); do [ -e /proc/$orphan ] || exit 3; sleep 0.05; done`))
}

func TestSuperviseLeavesExitCodesOfHooksToTheProgram(t *testing.T) {
	assert.Equal(t, 5, supervise(t.Context(), t, `sh -c 'exit 5' & sleep 0.2; wait $!`))
}

func TestSuperviseReportsASignalLikeAShell(t *testing.T) {
	assert.Equal(t, 137, supervise(t.Context(), t, `kill -KILL $$`))
}

func TestSuperviseLetsTheProgramStopGracefully(t *testing.T) {
	started := filepath.Join(t.TempDir(), "started")
	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		defer cancel()
		assert.Eventually(t, func() bool { return unix.Access(started, unix.F_OK) == nil }, 30*time.Second, 10*time.Millisecond)
	}()
	assert.Equal(t, 4, supervise(ctx, t, `trap 'exit 4' TERM; : >'`+started+`'; for _ in $(seq 600); do sleep 0.05; done`))
}
