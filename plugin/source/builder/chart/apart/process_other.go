//go:build !unix

package apart

import (
	"os"
	"syscall"
)

func attributes() *syscall.SysProcAttr { return nil }

// end kills the child. It ignores a child that has already exited.
func end(child *os.Process) { _ = child.Kill() }
