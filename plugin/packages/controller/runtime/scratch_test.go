//go:build unix

package runtime

import (
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	goruntime "runtime"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestScratchOfKilledProcessesIsDeleted: killed processes leave values of applications, which
// may be secret. Directories of running processes stay, whatever their age.
func TestScratchOfKilledProcessesIsDeleted(t *testing.T) {
	root := t.TempDir()
	open := func() *Scratch {
		s, err := OpenScratch(root)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(filepath.Join(s.Dir(), "values.json"), []byte("{}"), 0o600))
		return s
	}
	killed, living, own := open(), open(), open()
	require.NoError(t, killed.lock.Close(), "the lock is released as if the process had ended")
	for _, left := range []string{"tazuna-hook-1/values.json", "process-2/values.json"} { // the second process was killed during its start
		require.NoError(t, os.MkdirAll(filepath.Join(root, "tmp", filepath.Dir(left)), dirMode))
		require.NoError(t, os.WriteFile(filepath.Join(root, "tmp", left), nil, 0o600))
	}
	require.NoError(t, os.Symlink(root, filepath.Join(root, "tmp", "link-demo.a")))
	require.NoError(t, own.deleteAbandoned(slog.New(slog.DiscardHandler)))
	assert.FileExists(t, filepath.Join(living.Dir(), "values.json"))
	assert.FileExists(t, filepath.Join(own.Dir(), "values.json"))
	require.NoError(t, living.Close())
	require.NoError(t, own.Close())
	left, err := os.ReadDir(filepath.Join(root, "tmp"))
	require.NoError(t, err)
	require.Len(t, left, 1)
	assert.Equal(t, lockFile, left[0].Name())
	assert.DirExists(t, root)
}

// TestScratchErrorNamesThePath: the error names the path.
func TestScratchErrorNamesThePath(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	require.NoError(t, os.WriteFile(file, nil, 0o600))
	_, err := OpenScratch(file)
	require.Error(t, err)
	assert.Contains(t, err.Error(), file)
}

// TestScratchStopsLeftoverHookProcesses: a program outside the process group of its hook is ended
// with the controller.
func TestScratchStopsLeftoverHookProcesses(t *testing.T) {
	if goruntime.GOOS != "linux" {
		t.Skip("only Linux can identify the processes of a hook")
	}
	s, err := OpenScratch(t.TempDir())
	require.NoError(t, err)
	left := exec.CommandContext(t.Context(), "cat")
	left.Env = []string{"PATH=" + os.Getenv("PATH"), "VALUES_PATH=" + filepath.Join(s.Dir(), "tazuna-hook-1", "values.json")}
	in, err := left.StdinPipe()
	require.NoError(t, err)
	out, err := left.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, left.Start())
	// Linux shows the environment of a process only a moment after its start. So wait for its echo.
	_, err = in.Write([]byte{'x'})
	require.NoError(t, err)
	_, err = out.Read(make([]byte, 1))
	require.NoError(t, err)
	require.NoError(t, s.Close())
	require.NoError(t, in.Close()) // a process that still runs now exits with 0
	var exit *exec.ExitError
	require.ErrorAs(t, left.Wait(), &exit)
	assert.False(t, exit.Exited(), "the process was ended by a signal")
	assert.NoDirExists(t, s.Dir())
}
