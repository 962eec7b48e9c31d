//go:build linux || darwin

package process

import (
	"context"
	"errors"
	"fmt"
	"os"
	"syscall"
)

// signalExitBase plus the number of a signal is the exit code that shells report for a killed program.
const signalExitBase = 128

// Supervise does the job of an init process. It starts a program with the standard streams of this
// process, and reaps all children until that program has ended. args begins with the program's
// name. The program gets SIGTERM when the context ends. Supervise returns its exit code.
//
// The caller must start no other process, because Supervise would take its exit status.
func Supervise(ctx context.Context, path string, args, env []string) (int, error) {
	// In its own process group, the program doesn't get a terminal's Ctrl-C a second time.
	child, err := os.StartProcess(path, args, &os.ProcAttr{
		Env:   env,
		Files: []*os.File{os.Stdin, os.Stdout, os.Stderr},
		Sys:   &syscall.SysProcAttr{Setpgid: true},
	})
	if err != nil {
		return 0, &StartError{Path: path, Err: startHint(err)}
	}
	stop := context.AfterFunc(ctx, func() { _ = child.Signal(syscall.SIGTERM) }) // fails only if it has ended
	defer stop()
	for {
		var status syscall.WaitStatus
		pid, err := syscall.Wait4(-1, &status, 0, nil)
		switch {
		case err != nil && !errors.Is(err, syscall.EINTR):
			return 0, fmt.Errorf("wait for %s: %w", path, err)
		case pid == child.Pid && status.Signaled():
			return signalExitBase + int(status.Signal()), nil
		case pid == child.Pid:
			return status.ExitStatus(), nil
		}
	}
}
