//go:build !linux

package apart

import "os"

// self returns the path of this program.
func self() (string, error) { return os.Executable() }
