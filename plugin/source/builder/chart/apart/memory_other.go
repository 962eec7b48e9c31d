//go:build !linux

package apart

// enforce does nothing. On these systems only watchMemory limits the memory.
func enforce(int64) error { return nil }
