//go:build unix

package apart

import (
	"os"
	"syscall"
)

// attributes make the child the leader of its own process group, so that signals from
// the terminal only reach the caller.
func attributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// end kills the whole process group. It ignores a group that has already exited.
func end(leader *os.Process) { _ = syscall.Kill(-leader.Pid, syscall.SIGKILL) }
