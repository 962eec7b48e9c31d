//go:build !linux

package child

import "syscall"

// OwnGroup puts a process into its own process group. Only Linux can also kill it when this process
// is killed.
func OwnGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true}
}
