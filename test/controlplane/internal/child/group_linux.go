package child

import "syscall"

// OwnGroup puts a process into its own process group. The kernel kills it when this process is
// killed.
func OwnGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
}
