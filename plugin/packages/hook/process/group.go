//go:build linux || darwin

package process

import (
	"os"
	"syscall"
)

// reap waits until the leader has ended, and kills the rest of its group. It returns nil if the
// state of the leader isn't available.
//
// The system must not reuse the group ID before the kill. On Linux, reap therefore kills the
// group before it reaps the leader. Other systems can't report the end of a process without
// reaping it. There, the kill follows immediately.
func reap(leader *os.Process) *os.ProcessState {
	if awaitExit(leader.Pid) {
		signalGroup(leader.Pid, syscall.SIGKILL)
	}
	state, err := leader.Wait()
	signalGroup(leader.Pid, syscall.SIGKILL)
	if err != nil {
		return nil
	}
	return state
}

// signalGroup sends a signal to all members of a group. An empty group isn't an error.
func signalGroup(group int, signal syscall.Signal) {
	_ = syscall.Kill(-group, signal)
}
