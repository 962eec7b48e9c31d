//go:build !linux

package child

import "syscall"

// OwnGroup puts a process into a group of its own. Only Linux can also end it
// when this process is killed.
func OwnGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true}
}
